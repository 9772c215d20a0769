/* The smallest failing history of a model of one's own: one wrong result among thousands of right ones, and exactly what shows it. */
#include "tests/unit/checker/checker_help.h"
#include "tests/unit/checker/own_model.h"

#include "checker/linear/linear.h"

struct story {
	struct buf text, wanted; /* wanted: the numbers of the operations that show it */
	int n;
};

/* "F VALUE OUTPUT, …", one after the other, by one process on one key; with * before it, it is one of the smallest history. */
static void tell(struct story *s, int times, const char *ops)
{
	char f[16], in[16], out[16];
	int len;

	while (times--)
		for (const char *at = ops; sscanf(at, " %15s %15s %15[^,]%n", f, in, out, &len) == 3; at += len + (at[len] == ','), s->n++) {
			if (*f == '*')
				buf_addf(&s->wanted, " %d", s->n);
			buf_addf(&s->text, "{\"process\":0,\"f\":\"%s\",\"value\":%s,\"output\":%s,\"start\":%d,\"end\":%d}\n",
			         f + (*f == '*'), in, out, 2 * s->n, 2 * s->n + 1);
		}
}

static uint64_t steps;

static void *counted_step(void *state, const struct simrun_op *op)
{
	steps++;
	return own_step(state, op);
}

/* Where nothing is wanted, the budget must end. */
static void expect_in_order(const struct story *s, unsigned order)
{
	struct simrun_model counted = own_model;
	struct model *m = model_of_user(&counted, "own");
	struct linear_options opt = {.memory = DEFAULT_MEMORY, .explain = true};
	struct linear_result r;
	struct buf found = {0};
	struct history h;
	struct parts ps;
	struct err e = {0};
	uint32_t line;

	counted.step = counted_step;
	steps = 0;
	assert_int_equal(hist_parse(&h, "story", xstrdup(s->text.data), s->text.len, FMT_AUTO, &e), 0);
	assert_int_equal(parts_build(&ps, &h, m, VAL_NONE, order, &e, &line), 0);
	linear_check(&ps, &opt, &r);
	linear_explain(&opt, &r);
	assert_int_equal(r.verdict, NOT_LINEARIZABLE);
	for (uint32_t i = 0; i < r.part->ncore; i++)
		buf_addf(&found, " %u", r.part->core[i]);
	assert_non_null(strstr(r.part->words.data, "(line "));
	assert_int_equal(atoi(strstr(r.part->words.data, "these ") + strlen("these ")), r.part->ncore);
	if (s->wanted.len)
		assert_string_equal(found.data, s->wanted.data);
	assert_int_equal(r.part->core_unsure, !s->wanted.len);
	buf_clear(&found);
	linear_clear(&r);
	parts_clear(&ps);
	hist_clear(&h);
	free(m);
}

/* Much that is right, the cause, much that is right, the wrong result, and more. */
static void expect(const char *before, const char *cause, const char *between, const char *wrong)
{
	struct story s = {0};

	tell(&s, 300, before);
	tell(&s, 1, cause);
	tell(&s, 300, between);
	tell(&s, 1, wrong);
	tell(&s, 10, before);
	expect_in_order(&s, ORDER_REALTIME);
	expect_in_order(&s, ORDER_PROCESS);
	buf_clear(&s.text);
	buf_clear(&s.wanted);
}

static void a_stale_read_keeps_the_write_that_it_saw(void **state)
{
	(void)state;
	expect("put 1 0, get 0 1, put 2 0", "*put 7 0", "put 1 0, put 2 0, get 0 2", "*put 3 0, *get 0 7");
}

static void a_value_that_nobody_wrote_keeps_the_state_that_it_met(void **state)
{
	(void)state;
	expect("put 1 0, get 0 1, put 2 0", "*put 7 0", "get 0 7", "*get 0 99");
}

static void an_element_that_nobody_put_in_keeps_the_one_that_was_next(void **state)
{
	(void)state;
	expect("enqueue 1 0, dequeue 0 1", "*enqueue 7 0", "enqueue 2 0", "*dequeue 0 99");
}

static void an_element_that_came_out_is_not_blamed(void **state)
{
	(void)state;
	expect("push 1 0, pop 0 1", "*push 7 0", "push 1 0, push 2 0, pop 0 2, pop 0 1", "*pop 0 0");
}

static void an_element_overtakes_another(void **state)
{
	(void)state;
	expect("enqueue 1 0, enqueue 2 0, dequeue 0 1, dequeue 0 2", "*enqueue 7 0, *enqueue 8 0", "enqueue 1 0", "*dequeue 0 8");
}

static void an_acquire_that_was_released_is_not_blamed(void **state)
{
	(void)state;
	expect("acquire 0 true, release 0 true", "*acquire 0 true", "acquire 0 false", "*acquire 0 true");
}

static void additions_that_undo_each_other_go_together(void **state)
{
	(void)state;
	expect("add 1 0, add 2 0, add -3 0", "*add 1000 0, *add 50 0", "add 4 0, read 0 1054, add -4 0", "*read 0 1000");
}

static void who_only_waits_for_a_wrong_result_is_not_blamed(void **state)
{
	struct story s = {0};

	(void)state;
	tell(&s, 1, "*enqueue 1 0, enqueue 2 0");
	buf_adds(&s.text, "{\"process\":1,\"f\":\"dequeue\",\"output\":99,\"start\":10,\"end\":20}\n"
	                  "{\"process\":2,\"f\":\"dequeue\",\"output\":2,\"start\":11,\"end\":12}\n");
	buf_adds(&s.wanted, " 2");
	expect_in_order(&s, ORDER_REALTIME);
	buf_clear(&s.text);
	buf_clear(&s.wanted);
}

static void steps_that_may_be_slow_are_few(void **state)
{
	struct story s = {0};

	(void)state;
	tell(&s, 5000, "add 1 0, add 0 0");
	tell(&s, 1, "read 0 -1");
	expect_in_order(&s, ORDER_REALTIME);
	assert_in_range(steps, 1, 3000000);
	buf_clear(&s.text);
}

static void a_long_history_without_real_time(void **state)
{
	struct story s = {0};

	(void)state;
	tell(&s, 10000, "put 1 0, get 0 1");
	tell(&s, 1, "*put 7 0, *put 3 0, *get 0 7");
	expect_in_order(&s, ORDER_PROCESS);
	buf_clear(&s.text);
	buf_clear(&s.wanted);
}

static void no_edge_for_each_pair_around_a_barrier(void **state)
{
	enum { N = 200, REACH = 40 };
	struct edge edges[N];
	struct order_graph all = {.edges = edges, .n = N}, left = {0};
	uint32_t number[N + 1] = {[N] = OP_NONE};

	(void)state;
	for (uint32_t i = 0; i < N; i++)
		edges[i] = i < N / 2 ? (struct edge){i, N} : (struct edge){N, i};
	assert_false(order_among(&left, &all, number, N + 1, REACH));
	assert_in_range(left.n, 1, N / 2 * REACH);
	order_clear(&left);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_stale_read_keeps_the_write_that_it_saw),
		cmocka_unit_test(a_value_that_nobody_wrote_keeps_the_state_that_it_met),
		cmocka_unit_test(an_element_that_nobody_put_in_keeps_the_one_that_was_next),
		cmocka_unit_test(an_element_that_came_out_is_not_blamed),
		cmocka_unit_test(an_element_overtakes_another),
		cmocka_unit_test(an_acquire_that_was_released_is_not_blamed),
		cmocka_unit_test(additions_that_undo_each_other_go_together),
		cmocka_unit_test(who_only_waits_for_a_wrong_result_is_not_blamed),
		cmocka_unit_test(steps_that_may_be_slow_are_few),
		cmocka_unit_test(a_long_history_without_real_time),
		cmocka_unit_test(no_edge_for_each_pair_around_a_barrier),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
