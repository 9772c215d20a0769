# lines.c and elf_file.c.
LIBS += -ldw -lelf
# demangle.c. The library is static, so it adds nothing to the start-up.
LIBS += -liberty
