/* Faults in plain words: every kind, every form of trigger, and outcomes. */
#include "base/mem.h"
#include "run/result/fault_sentence.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static void add(struct plan *plan, const char *fault)
{
	struct err e = {0};

	if (plan_add_text(plan, fault, &e) < 0)
		fail_msg("%s: %s", fault, e.msg);
}

/* Checks the last fault of the plan. */
static void assert_sentence(const struct plan *plan, const char *expected)
{
	struct buf text = {0};

	fault_sentence(plan, &plan->v[plan->n - 1], NULL, &text);
	assert_string_equal(text.data, expected);
	buf_clear(&text);
}

static void assert_rows(const char *const rows[][2], size_t n)
{
	for (size_t i = 0; i < n; i++) {
		struct plan plan = {0};

		add(&plan, "pause:id=first,node=n9,at=1s");
		add(&plan, rows[i][0]);
		assert_sentence(&plan, rows[i][1]);
		plan_clear(&plan);
	}
}

static void test_triggers(void **state)
{
	static const char *const rows[][2] = {
		{"crash:node=backup,downtime=1ms,call=rename,path=.new,on=primary,when=1,after",
		 "backup crashes (simrun kills it) and stays down for 1 ms, just after primary first renames `.new`"},
		{"stop:node=a,at=2s,downtime=1ms",
		 "a is stopped with its stop signal, at 2 s; it restarts 1 ms after it has ended"},
		{"stop:node=a,at=2s,downtime=forever", "a is stopped with its stop signal for good, at 2 s"},
		{"crash:node=a,at=4.237912s", "a crashes (simrun kills it) and stays down for 1 s, at 4.238 s"},
		{"crash:node=a,at=0s,lag=20us,downtime=forever",
		 "a crashes (simrun kills it) and stays down for good, at 20 us"},
		{"crash:node=a,call=fsync,path=wal,when=12",
		 "a crashes (simrun kills it) and stays down for 1 s, just before it syncs `wal` for the 12th time"},
		{"crash:call=fsync+fdatasync,when=2+",
		 "a node crashes (simrun kills it) and stays down for 1 s, "
		 "just before a node calls fsync or fdatasync every time from the 2nd on"},
		{"power:node=a,call=write,path=log,when=491..736+49,after",
		 "a loses power for 1 s, just after it writes to `log` every 49th time from the 491st to the 736th"},
		{"crash:node=a,call=sendto,peer=b,lag=5ms",
		 "a crashes (simrun kills it) and stays down for 1 s, 5 ms after it first sends to b"},
		{"crash:node=a,call=fallocate,path=x,when=23",
		 "a crashes (simrun kills it) and stays down for 1 s, "
		 "just before it calls fallocate on `x` for the 23rd time"},
		{"crash:node=a,syscall=700",
		 "a crashes (simrun kills it) and stays down for 1 s, when the run has made 700 syscalls"},
		{"crash:node=a,event=elected,on=b",
		 "a crashes (simrun kills it) and stays down for 1 s, when b first reports the event `elected`"},
		{"crash:node=a,output=lead.*,when=2", "a crashes (simrun kills it) and stays down for 1 s, "
						      "when a program prints \"lead.*\" for the 2nd time"},
		{"crash:node=a,output=up,log=*.log,lag=1s", "a crashes (simrun kills it) and stays down for 1 s, "
							    "1 s after a program first logs \"up\" to `*.log`"},
		{"crash:node=a,start-of=first",
		 "a crashes (simrun kills it) and stays down for 1 s, when the pause fault of n9 starts"},
		{"pause:node=n9,end-of=first,lag=2ms", "n9 is paused for 1 s, 2 ms after fault first ends"},
		{"crash:node=a,end-of=absent",
		 "a crashes (simrun kills it) and stays down for 1 s, when fault absent ends"},
		{"crash:node=a,at=2s,moment=at-write",
		 "a crashes (simrun kills it) and stays down for 1 s, around one of its next writes, starting at 2 s"},
		{"power:node=a,at=2s,moment=before-sync,path=wal",
		 "a loses power for 1 s, just before its next sync of `wal`, starting at 2 s"},
		{"start-delay:node=a,for=30ms", "the first start of a is delayed for 30 ms"},
		{"errno:call=write,path=wal,node=a,errno=EIO,when=3",
		 "write of `wal` in a fails with EIO for the 3rd time"},
		{"fsync-error:at=1s,for=2s,p=25%",
		 "a sync fails with EIO with a probability of 25% for 2 s, starting at 1 s"},
		{"emfile:output=up,nth=2", "descriptor allocation fails with EMFILE for the 2nd time, starting when a "
					   "program first prints \"up\""},
	};

	assert_rows(rows, ARRAY_LEN(rows));
}

static void test_targets_and_settings(void **state)
{
	static const char *const rows[][2] = {
		{"partition:groups=a+b|c,at=1s", "the network is partitioned into {a, b} and {c} for 5 s, at 1 s"},
		{"partition:spec=ring,nodes=a+b+c,at=1s",
		 "the network is partitioned into a ring among a, b and c for 5 s, at 1 s"},
		{"cut:from=a,to=b+c,at=1s", "all packets from a to b and c are dropped for 5 s, at 1 s"},
		{"reset:nodes=a+b,bytes=1,at=1s", "connections between a and b are reset after 1 byte for 5 s, at 1 s"},
		{"late-message:on=a,data=GET.*cart",
		 "when a first sends \"GET ... cart\", the message is held back for 1 s"},
		{"late-message:on=a,data=GET", "when a first sends \"GET\", the message is held back for 1 s"},
		{"slow-link:from=a,to=b,delay=1ms,bandwidth=30000,at=0s",
		 "packets from a to b take 1 ms longer and are limited to 30000 bytes per second for 5 s, at 0 s"},
		{"slow-link:delay=1ms,jitter=0s,bandwidth=0,at=0s", "packets take 1 ms longer for 5 s, at 0 s"},
		{"bit-rot:node=a,files=wal,how=zero,offset=0,at=1s",
		 "a file wal of a gets zeros at 0 bytes from its start, at 1 s"},
		{"clog:nodes=a,at=1s", "packets from and to a are held back for 1 s, at 1 s"},
		{"power:node=a,with=b,spec=most,disk=wipe,at=1s",
		 "a loses power together with b for 1 s and gets an empty disk, at 1 s"},
		{"disk-slow:node=a,by=forever,call=fsync", "fsync in a is delayed forever"},
		{"clock-jump:node=a,by=-90s,at=1s", "the clock of a jumps by -90 s, at 1 s"},
		{"crash:node=last(a+b),at=1s", "last(a+b) crashes (simrun kills it) and stays down for 1 s, at 1 s"},
	};

	assert_rows(rows, ARRAY_LEN(rows));
}

static void test_outcomes(void **state)
{
	struct plan plan = {0};
	struct fault_outcome *o;

	add(&plan, "crash:call=fsync");
	o = &plan.v[0].outcome;
	*o = (struct fault_outcome){.fired = true, .applied = 1, .caller = xstrdup("b")};
	assert_sentence(&plan, "b crashes (simrun kills it) and stays down for 1 s, just before it first calls fsync");
	add(&plan, "crash:node=last(leader),output=x,when=1+");
	o = &plan.v[1].outcome;
	*o = (struct fault_outcome){.fired = true, .applied = 3, .resolved = {xstrdup("c")}};
	assert_sentence(
		&plan,
		"c crashes (simrun kills it) and stays down for 1 s, when a program prints \"x\" every time (3 times)");
	add(&plan, "pause:node=a,at=1s");
	o = &plan.v[2].outcome;
	o->without_effect = true;
	assert_sentence(&plan, "a is paused for 1 s, at 1 s (without effect)");
	o->suppressed = xstrdup("setup");
	assert_sentence(&plan, "a is paused for 1 s, at 1 s (suppressed: setup)");
	plan_clear(&plan);
}

/* These need particular triggers, so test_lasting_faults() has them. */
static bool is_about_lasting(const struct fault_kind *kind, const struct fault_param *p)
{
	return fault_kind_has(kind, "lasts") && (!strcmp(p->name, "lasts") || !strcmp(p->name, "times"));
}

/* With `all`, every setting is given, and each word is the last one that its setting has. */
static void add_settings(struct buf *fault, const struct fault_kind *kind, bool all)
{
	/* The text is also a selector, as the setting `lose` requires. */
	static const char *const values[] = {[FV_TIME] = "2s",      [FV_COUNT] = "2",   [FV_BYTES] = "2",
					     [FV_CHANCE] = "20%",   [FV_PPM] = "20ppm", [FV_ERRNO] = "EIO",
					     [FV_NODE] = "a",       [FV_NODES] = "b+c", [FV_GROUPS] = "a|b+c",
					     [FV_TEXT] = "write:x", [FV_SEED] = "7"};

	for (const struct fault_param *p = kind->params; p->name; p++)
		if (all && !strcmp(p->name, "tried"))
			buf_adds(fault, "tried=0123456701,kinds=stop,");
		else if ((all && !is_about_lasting(kind, p) && strcmp(p->name, "kinds") != 0) || p->required)
			buf_addf(fault, "%s=%s,", p->name, p->words ? strrchr(p->words, '|') + 1 : values[p->type]);
	if ((kind->flags & KIND_CALL) && !kind->calls)
		buf_adds(fault, "call=write,");
}

/* Returns whether the kind takes the trigger. */
static bool check_kind(const struct fault_kind *kind, const char *trigger, const char *words, bool all)
{
	struct buf fault = {0}, text = {0};
	struct plan plan = {0};
	bool valid;

	buf_addf(&fault, "%s:", kind->name);
	add_settings(&fault, kind, all);
	buf_adds(&fault, trigger);
	valid = plan_add_text(&plan, fault.data, &(struct err){0}) == 0;
	if (valid) {
		fault_sentence(&plan, &plan.v[0], NULL, &text);
		if (text.len < 15 || strpbrk(text.data, "[]|=\n") || strstr(text.data, "  ") ||
		    strstr(text.data, " ,") || strstr(text.data, "(null)") || text.data[text.len - 1] == ' ' ||
		    !strstr(text.data, words))
			fail_msg("%s: '%s'", fault.data, text.data);
	}
	plan_clear(&plan);
	buf_clear(&fault);
	buf_clear(&text);
	return valid;
}

/* Returns whether a sentence may leave out the setting, because the find reports its effect in another way. */
static bool is_reported_elsewhere(const struct fault_kind *kind, const struct fault_param *p)
{
	/* The report of a power loss lists what the first four did. The timeline has the restarts and SIGKILLs. */
	static const char names[] = "policy|state|stores|lose|then|grace";
	/* These only choose what the fault can hit, or save CPU time. */
	static const char choices[] = "scope|local|doze";

	return (kind->flags & KIND_GENERATOR) || is_about_lasting(kind, p) ||
	       word_index(names, p->name, strlen(p->name)) >= 0 || word_index(choices, p->name, strlen(p->name)) >= 0;
}

/* Appends the sentence of a fault that has its required settings, and `setting`. */
static void add_sentence_with(const struct fault_kind *kind, const char *setting, struct buf *out)
{
	struct buf fault = {0};
	struct plan plan = {0};

	buf_addf(&fault, "%s:", kind->name);
	add_settings(&fault, kind, false);
	buf_addf(&fault, "%s%s", setting, kind->flags & KIND_AT_START ? "id=x" : "at=1s");
	add(&plan, fault.data);
	fault_sentence(&plan, &plan.v[0], NULL, out);
	plan_clear(&plan);
	buf_clear(&fault);
}

static void test_every_setting_changes_the_sentence(void **state)
{
	static const char *const values[] = {[FV_TIME] = "7s",   [FV_COUNT] = "7",      [FV_BYTES] = "7",
					     [FV_CHANCE] = "7%", [FV_ERRNO] = "EDQUOT", [FV_NODE] = "a",
					     [FV_NODES] = "b+c", [FV_GROUPS] = "a|b+c", [FV_TEXT] = "x"};

	for (const struct fault_kind *kind = fault_kinds; kind < fault_kinds + fault_nkinds(); kind++)
		for (const struct fault_param *p = kind->params; p->name; p++) {
			const char *word = p->words ? strchr(p->words, '|') + 1 : NULL; /* the second one */
			struct buf setting = {0}, with = {0}, without = {0};

			if (p->required || is_reported_elsewhere(kind, p))
				continue;
			buf_addf(&setting, "%s=%.*s,", p->name, word ? (int)strcspn(word, "|") : 99,
				 word ?: values[p->type]);
			add_sentence_with(kind, setting.data, &with);
			add_sentence_with(kind, "", &without);
			if (!strcmp(with.data, without.data))
				fail_msg("%s:%s is only '%s'", kind->name, setting.data, with.data);
			buf_clear(&setting);
			buf_clear(&with);
			buf_clear(&without);
		}
}

static void test_every_kind_with_every_trigger(void **state)
{
	static const char *const triggers[][2] = {
		{"at=3s", "at 3 s"},     {"syscall=9", "9 syscalls"}, {"event=go", "event `go`"},
		{"output=up", "\"up\""}, {"start-of=x", "x starts"},  {"end-of=x,lag=1ms", "1 ms after fault x ends"}};

	for (const struct fault_kind *kind = fault_kinds; kind < fault_kinds + fault_nkinds(); kind++)
		for (int all = 0; all <= 1; all++) {
			const bool has_trigger = !(kind->flags & KIND_AT_START);
			/* A kind that acts on syscalls needs no trigger. */
			const bool is_on_calls = kind->flags & KIND_CALL;

			assert_non_null(kind->phrase);
			for (size_t i = 0; i < ARRAY_LEN(triggers); i++)
				assert_int_equal(check_kind(kind, triggers[i][0], triggers[i][1], all), has_trigger);
			if (has_trigger)
				assert_true(check_kind(kind, is_on_calls ? "when=4" : "call=fsync,when=4", "4th time",
						       all));
			else
				assert_true(check_kind(kind, "", "", all));
		}
}

static void test_lasting_faults(void **state)
{
	for (const struct fault_kind *kind = fault_kinds; kind < fault_kinds + fault_nkinds(); kind++) {
		if (!fault_kind_has(kind, "lasts"))
			continue;
		assert_int_equal(check_kind(kind, "data=PUT,lasts=retries,times=7", "retr", true),
				 strcmp(kind->name, "slow-link") != 0);
		assert_false(check_kind(kind, "at=3s,lasts=retries", "", true));
		assert_int_equal(check_kind(kind, "at=3s,lasts=beyond-quiet", "quiet", true),
				 !strcmp(kind->name, "silence") || !strcmp(kind->name, "slow-link"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_triggers),
		cmocka_unit_test(test_targets_and_settings),
		cmocka_unit_test(test_outcomes),
		cmocka_unit_test(test_every_setting_changes_the_sentence),
		cmocka_unit_test(test_every_kind_with_every_trigger),
		cmocka_unit_test(test_lasting_faults),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
