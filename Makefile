# simrun. Targets: all (default), check, check-changed, check-long, check-san, check-systems, soak, bench, lint, fuzz, clean.
# packaging/rules.mk: schemas, manual, install, uninstall, deb, dist, bindist.
# SAN=1: with ASan and UBSan. PARTS="NAME...": only these suites of tests/suites.tsv, or those of these folders.
VERSION := 0.10.0
PREFIX ?= /usr/local
DESTDIR ?=
# simrun is C23, which the gcc of Debian 12 and 13 does not support well enough.
ifeq ($(origin CC),default)
CC := $(shell tools/find-compiler.sh)
endif
CC_IS_CLANG := $(findstring clang,$(shell $(CC) --version 2>/dev/null))
# gcc's {0} clears only the first member of a union, unless it has this option. clang's clears the whole union.
STANDARD := -std=gnu23 $(if $(CC_IS_CLANG),,-fzero-init-padding-bits=unions)
# The compiler's target selects a folder of arch/. tools/check-libraries.sh reports a missing compiler.
ARCH := $(firstword $(subst -, ,$(shell $(CC) -dumpmachine 2>/dev/null || uname -m)))
-include arch/$(ARCH)/flags.mk
ifeq ($(origin AR),default)
AR = $(shell $(CC) -print-prog-name=ar)
endif
NM ?= $(shell $(CC) -print-prog-name=nm)

B := build$(if $(SAN),-san)
# A new compiler or library brings new warnings, so only CI and make lint set this to -Werror.
WERROR ?=
WARN := -Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wpointer-arith -Wno-unused-parameter $(if $(CC_IS_CLANG),-Wno-missing-field-initializers )$(WERROR)
LIBS := -lseccomp -lunwind-generic -lunwind -lcap -ljansson -lxxhash -lZydis -lexpat -lnettle -lnghttp2 -lm
# A sanitizer's report needs only line numbers, and the rest of -g takes a quarter of the build time.
# CI does the same for the usual build, whose code does not depend on it.
DEBUG_INFO ?= -g
CFLAGS ?= $(if $(SAN),-O0 -g1,-O2 $(DEBUG_INFO))
# With sanitizers, optimising repays its time only in the folders that compute.
$(foreach d,base arch vclock netsim fsfaults checker binary tests/unit,build-san/$(d)/%): private CFLAGS += -O1
comma := ,
SANFLAGS := $(if $(SAN),-fsanitize=address$(comma)undefined -fno-sanitize-recover=undefined -fno-omit-frame-pointer -DSIMRUN_SAN)
SIMCFLAGS := $(STANDARD) -I. -D_GNU_SOURCE -D_FILE_OFFSET_BITS=64 -DSIMRUN_VERSION='"$(VERSION)"' $(WARN) $(SANFLAGS) -MMD -MP$(if $(ARCH_CFLAGS), $(ARCH_CFLAGS))
ALLCFLAGS = $(CFLAGS) $(SIMCFLAGS) $(CPPFLAGS)

DIRS := base arch vclock kernel netsim fsfaults checker binary protocol workload image run masking symptom catalog judge tracer trial store report engine \
	search merge adapters cli
# Sources that run inside guests have rules of their own, here or in the rules.mk of their folder.
GUEST_SRCS := tracer/guest/vdso/vdso.c
GUEST_HEADERS := sdk/c/simrun_wire.h $(wildcard arch/*.h arch/$(ARCH)/*.h)
OTHER_ARCHS := $(filter-out arch/$(ARCH)/,$(dir $(wildcard arch/*/abi.h)))
EMBEDDED_OBJS := $(B)/tracer/guest/vdso_blob.o $(B)/tracer/guest/guest_files.o
.DEFAULT_GOAL := all
-include $(sort $(shell find $(DIRS) -name rules.mk))
SRCS := $(filter-out $(GUEST_SRCS) $(OTHER_ARCHS:=%),$(foreach d,$(DIRS),$(sort $(shell find $(d) -name '*.c'))))
OBJS := $(SRCS:%.c=$(B)/%.o) $(EMBEDDED_OBJS) $(B)/sdk/c/simrun.o
SAN_OBJS := $(if $(SAN),$(B)/tests/lib/sanitizers/reports.o)
LIBOBJS := $(filter-out $(B)/cli/main.o,$(OBJS))
OTHER_ARCHS_TESTS := $(shell awk '/^(guest|unit)/ { print "%/" $$2 ".c" }' /dev/null $(wildcard tests/skip-$(ARCH).tsv))
UNITS := $(patsubst %.c,$(B)/%,$(filter-out $(OTHER_ARCHS_TESTS),$(wildcard tests/unit/*/*_test.c)))
# Guest programs are named without their folder.
GUEST_TESTS := $(filter-out $(OTHER_ARCHS_TESTS),$(wildcard tests/guest/programs/*/*.c))
GUEST_DIR := build/tests/guest
GUESTS := $(patsubst %.c,$(GUEST_DIR)/%,$(notdir $(GUEST_TESTS)))

# Short lines, unless V=1.
Q := $(if $(V),,@)
say = @$(if $(V),:,echo '  $(1)')

.DELETE_ON_ERROR:
.SUFFIXES:
.PHONY: all check check-changed check-long check-san check-systems soak bench lint fuzz clean units guests FORCE
all: $(if $(filter build,$(B)),simrun,$(B)/simrun)

simrun: $(B)/simrun
	cp $< $@.tmp && mv $@.tmp $@

# Symbols are bound at once: else every run, a fork of the command, would bind them again.
$(B)/simrun $(B)/relocatable/simrun: $(B)/cli/main.o $(B)/commit.o $(SAN_OBJS) $(B)/libsimrun.a
	@mkdir -p $(@D)
	$(call say,LD $@)
	$(Q)$(CC) $(CFLAGS) $(SANFLAGS) -rdynamic -Wl,-z,now $(RPATH) $(LDFLAGS) -o $@ $^ $(LIBS)

# simrun with the hooks of its tests, which the installed binary does not have.
DEBUG_OBJS := $(B)/tests/search/snapshots/oracle.o $(B)/tests/commands/options/debug_runs.o $(B)/tests/search/hunt/debug_parts.o
DEBUG_OBJS += $(B)/tests/search/shrink/debug_ends.o
$(B)/simrun-debug: $(B)/cli/main.o $(B)/commit.o $(DEBUG_OBJS) $(SAN_OBJS) $(B)/libsimrun.a
	$(call say,LD $@)
	$(Q)$(CC) $(CFLAGS) $(SANFLAGS) -rdynamic -Wl,-z,now,--wrap=run_seed,--wrap=snapshots_start,--wrap=hunt_run,--wrap=search_learn,--wrap=lanes_wait,--wrap=sweep_now_ms $(LDFLAGS) -o $@ $^ $(LIBS)

include bench/scoreboard/metered.mk

$(B)/libsimrun.a: $(LIBOBJS) tools/file_calls.sh tools/file_calls.txt
	@rm -f $@
	$(Q)NM='$(NM)' tools/file_calls.sh $(filter $(B)/tracer/%,$^)
	$(call say,AR $@)
	@$(AR) qcs $@ $(LIBOBJS)

$(B)/%.o: %.c $(B)/flags
	@mkdir -p $(@D)
	$(call say,CC $<)
	$(Q)$(CC) $(ALLCFLAGS) -c -o $@ $<

# A change of compiler or flags checks the libraries, and rebuilds everything.
$(B)/flags: FORCE
	$(if $(wildcard arch/$(ARCH)/*.c),,$(error simrun is not ported to $(ARCH); see arch/README.md))
	@mkdir -p $(B)
	@echo '$(CC) $(ALLCFLAGS)' | cmp -s - $@ || \
		{ tools/check-libraries.sh $(CC) $(CFLAGS) $(CPPFLAGS) $(LDFLAGS) && echo '$(CC) $(ALLCFLAGS)' > $@; }

# The vDSO that guests get: freestanding, one segment, no relocations (see vdso.lds in arch/). mold cannot read that script.
VDSO_CFLAGS := $(STANDARD) -O2 -fPIC -ffreestanding -fno-stack-protector -fno-asynchronous-unwind-tables $(ARCH_GUEST_CFLAGS) \
	-fno-builtin $(ARCH_VDSO_CFLAGS) -I. -Wall -Wextra -Wno-unused-parameter
$(B)/vdso.so: tracer/guest/vdso/vdso.c $(wildcard arch/$(ARCH)/vdso.*) arch/counter_noise.h tracer/guest/vdso.h $(GUEST_HEADERS)
	@mkdir -p $(B)
	$(call say,CC $<)
	$(Q)$(CC) $(VDSO_CFLAGS) -nostdlib -shared -Wl,-soname,linux-vdso.so.1 -Wl,--version-script=arch/$(ARCH)/vdso.map \
		-Wl,--hash-style=both -Wl,-z,max-page-size=4096 -Wl,--build-id=none -Wl,-Bsymbolic \
		-fuse-ld=bfd -Wl,-T,arch/$(ARCH)/vdso.lds -o $@ tracer/guest/vdso/vdso.c

$(B)/tracer/guest/vdso_blob.o: tracer/guest/vdso_blob.S $(B)/vdso.so
	@mkdir -p $(@D)
	$(call say,AS $<)
	$(Q)$(CC) -DVDSO_SO='"$(B)/vdso.so"' -c -o $@ $<

# Files of every run's view: freestanding too, since they must suit any libc, or none.
GUESTFILE_CFLAGS := $(STANDARD) -O2 -ffreestanding -fno-stack-protector -fno-asynchronous-unwind-tables $(ARCH_GUEST_CFLAGS) -I. -Wall -Wextra
$(B)/voidstar.so: sdk/antithesis/voidstar.c $(GUEST_HEADERS)
	@mkdir -p $(B)
	$(call say,CC $<)
	$(Q)$(CC) $(GUESTFILE_CFLAGS) -fPIC -nostdlib -shared -Wl,-soname,libvoidstar.so -Wl,--hash-style=both -Wl,-z,noexecstack \
		-Wl,--build-id=none -s -o $@ $<

$(B)/stop_faults: sdk/antithesis/stop_faults.c $(GUEST_HEADERS)
	@mkdir -p $(B)
	$(call say,CC $<)
	$(Q)$(CC) $(GUESTFILE_CFLAGS) -fno-pie -nostdlib -static -Wl,-z,noexecstack -Wl,--build-id=none -s -o $@ $<

$(B)/tracer/guest/guest_files.o: tracer/guest/guest_files.S $(B)/voidstar.so $(B)/stop_faults
	@mkdir -p $(@D)
	$(call say,AS $<)
	$(Q)$(CC) -DVOIDSTAR_SO='"$(B)/voidstar.so"' -DSTOP_FAULTS='"$(B)/stop_faults"' -c -o $@ $<

$(UNITS) $(B)/tests/commands/options/observers: $(B)/%: %.c $(B)/libsimrun.a
	@mkdir -p $(@D)
	$(call say,CC $<)
	$(Q)$(CC) $(ALLCFLAGS) -o $@ $< $(B)/libsimrun.a $(LIBS) -lcmocka

# Guests are plain programs of plain users: no flags of ours. NAME_static.c is linked statically.
$(foreach c,$(GUEST_TESTS),$(eval $(GUEST_DIR)/$(notdir $(c:.c=)): $(c)))
$(filter $(GUEST_DIR)/uring_%,$(GUESTS)): tests/guest/programs/uring/ring.h
$(GUESTS): $(GUEST_DIR)/%: $(wildcard tests/guest/programs/*.h)
	@mkdir -p $(@D)
	$(call say,CC $(filter %.c,$^))
	$(Q)$(CC) -O1 -g $(STANDARD) -Itests/guest/programs -D_GNU_SOURCE -Wall -Wextra -Wno-unused-parameter -pthread $(if $(filter %_static,$*),-static) \
		-o $@ $(filter %.c,$^) -lrt -lm

# The library for guests, as plain as they are.
$(B)/sdk/libsimrun.a: sdk/c/simrun.c sdk/c/simrun_listen.c $(wildcard sdk/c/*.h)
	@mkdir -p $(@D)
	$(call say,CC $<)
	$(Q)$(CC) -O2 -g -fPIC -std=gnu11 -Wall -Wextra -Isdk/c -c -o $(@D)/simrun.o $<
	$(Q)$(CC) -O2 -g -fPIC -std=gnu11 -Wall -Wextra -Isdk/c -c -o $(@D)/simrun_listen.o sdk/c/simrun_listen.c
	@rm -f $@ && $(AR) rcs $@ $(@D)/simrun.o $(@D)/simrun_listen.o

units: $(UNITS)
	$(if $^,,$(error tests/unit has no tests))
guests: $(GUESTS)
	$(if $^,,$(error tests/guest/programs has no programs))

check: all units guests $(B)/simrun-debug $(B)/tests/commands/options/observers
	tests/check.sh $(PARTS)

check-changed:
	@targets=$$(tools/changed_suites.sh $(SINCE)) && echo "$${targets:-no suite of CI tests a changed file}" && \
		echo "$$targets" | { status=0; while read -r target parts; do \
			[ -z "$$target" ] || $(MAKE) --no-print-directory $$target PARTS="$$parts" </dev/null || status=1; \
		done; exit $$status; }

check-long check-systems soak: all guests $(B)/simrun-debug $(B)/simrun-metered $(B)/tests/commands/options/observers
	tests/check.sh -tier $@ $(PARTS)

check-san: guests
	$(MAKE) --no-print-directory SAN=1 all build-san/simrun-debug
	SIMRUN=build-san/simrun tests/check.sh -tier $@ $(PARTS)

bench: all $(B)/simrun-debug
	bench/run.sh

lint: all
	tests/check.sh -tier $@ $(PARTS)

# For scripts: make print-DIRS
print-%:
	@echo '$($*)'

fuzz:
	$(MAKE) --no-print-directory SAN=1 all
	tests/fuzz/run.sh

compile_commands.json: $(SRCS)
	@tools/compile_commands.sh '$(CC) $(ALLCFLAGS)' $(SRCS) > $@

include packaging/rules.mk

clean:
	rm -rf build build-san simrun compile_commands.json

FORCE:
-include $(OBJS:.o=.d) $(DEBUG_OBJS:.o=.d) $(UNITS:=.d) $(B)/tests/commands/options/observers.d
