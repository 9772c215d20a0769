# elf_file.c. Every run needs libelf, and cannot load it later inside the sandbox.
LIBS += -lelf
