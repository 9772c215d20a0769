# Installation, packages and archives. docs/guides/install.md describes the targets.
.PHONY: schemas manual install uninstall deb dist bindist

# Only the program links this object. It takes the place of the library's base/commit.o, which names no commit. A new
# commit thus changes neither the library nor the unit tests.
$(B)/commit.o: base/commit.c base/commit.h $(B)/commit $(B)/flags
	$(call say,CC $<)
	$(Q)$(CC) $(ALLCFLAGS) -DSIMRUN_COMMIT="\"$$(cut -d' ' -f1 $(B)/commit)\"" -c -o $@ $<

$(B)/commit: FORCE
	@mkdir -p $(B)
	@commit=$$(packaging/commit.sh) && { echo "$$commit" | cmp -s - $@ || echo "$$commit" >$@; }

# The program of the binary archive. Unlike DT_RUNPATH, DT_RPATH also applies to what its libraries need.
$(B)/relocatable/simrun: private RPATH = -Wl,--disable-new-dtags -Wl,-rpath,'$$ORIGIN/../lib/simrun'
# See tools/static_libraries.c. --gc-sections drops the formats of libarchive that need libxml2 and the C++ runtime.
$(B)/relocatable/simrun: private LIBS := -Wl,--gc-sections,--exclude-libs,libexpat.a:libarchive.a $(LIBS:-lexpat=-l:libexpat.a) \
	-l:libarchive.a $(addprefix -l:lib,zstd.so.1 lzma.so.5 bz2.so.1.0 z.so.1)
$(B)/relocatable/simrun: $(B)/tools/static_libraries.o
$(B)/tools/static_libraries.o: image/libarchive.h

# After "sudo make install" these files belong to root. They are directly in $(B), where its owner can remove them.
COMPLETIONS := $(addprefix $(B)/completion.,bash zsh fish)
$(B)/completion.table: packaging/completion/table.sh $(B)/simrun
	@rm -f $@
	$(call say,GEN $@)
	$(Q)$< $(B)/simrun >$@

$(COMPLETIONS): $(B)/completion.%: packaging/completion/simrun.% $(B)/completion.table
	@rm -f $@
	$(Q)sed -e '/^@TABLE@$$/{r $(B)/completion.table' -e 'd;}' $< >$@

$(B)/write-schema: $(wildcard tools/schemas/*.[ch]) $(B)/libsimrun.a
	$(call say,CC $@)
	$(Q)$(CC) $(filter-out -MMD -MP,$(ALLCFLAGS)) $(LDFLAGS) -o $@ $(filter-out %.h,$^) $(LIBS)

SCHEMAS := $(patsubst %,$(B)/%.schema.json,config pin result find unreached flaky why check catalog syscalls)
$(SCHEMAS): $(B)/%.schema.json: $(B)/write-schema tools/schemas/types.txt
	@rm -f $@
	$(Q)$^ $* >$@

schemas check check-long soak: $(SCHEMAS)

# These two pages are committed, so that they can be read without a build. make lint checks that they are current.
manual: $(B)/simrun
	$(Q)tools/manual_page.py $< <docs/simrun.1 >$(B)/simrun.1 && cp $(B)/simrun.1 docs/
	$(Q)$< init -manual >$(B)/simrun-config.5 && cp $(B)/simrun-config.5 docs/

INSTALLED := $(B)/simrun $(B)/sdk/libsimrun.a $(COMPLETIONS) $(SCHEMAS)
DISTDIR ?= $(B)/dist
PACKAGING := B='$(B)' VERSION='$(VERSION)' DISTDIR='$(DISTDIR)' SCHEMAS='$(SCHEMAS)'

install: $(INSTALLED)
	$(Q)$(PACKAGING) packaging/install.sh install '$(DESTDIR)' '$(PREFIX)'

uninstall:
	$(Q)$(PACKAGING) packaging/install.sh uninstall '$(DESTDIR)' '$(PREFIX)'

deb: $(INSTALLED)
	$(Q)$(PACKAGING) packaging/deb.sh

# The newest glibc that a file of the binary archive may need.
GLIBC ?= 2.34
bindist: $(INSTALLED) $(B)/relocatable/simrun
	$(Q)$(PACKAGING) GLIBC='$(GLIBC)' packaging/bindist.sh

dist:
	$(Q)$(PACKAGING) packaging/dist.sh
