#include "tracer/process/node_setup.h"

#include "base/arena.h"
#include "netsim/machine.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/sim.h"
#include "tracer/net/hosts.h"
#include "tracer/process/node.h"
#include "tracer/roots/root_launch.h"
#include "run/config/scenario.h"

#include <jansson.h>
#include <signal.h>
#include <string.h>

static void publish(struct sim *s, struct machine *m, const char *text)
{
	struct published_port port;
	const struct machine *owner;
	struct err e = {0};

	ENSURE(!published_port_parse(text, &port, &e));
	if (m == s->net->shared) {
		sim_verdict(s, CLASS_HARNESS, "cannot publish port %u of a node without an address", port.outer);
		return;
	}
	owner = machine_publish(s->net, m, port.outer, port.inner);
	if (owner != m)
		sim_verdict(s, CLASS_HARNESS, "node %s: %s already publishes port %u; choose another", m->name,
			    owner->name, port.outer);
}

void node_setup_machine(struct sim *s, struct machine *m, const struct node_settings *settings)
{
	if (settings->hostname)
		hosts_alias(s, m, settings->hostname);
	for (size_t i = 0; i < settings->aliases.n; i++)
		hosts_alias(s, m, settings->aliases.v[i]);
	for (size_t i = 0; i < settings->ports.n; i++)
		publish(s, m, settings->ports.v[i]);
}

static void set_stop_signal(struct sim *s, struct node *n, const char *text)
{
	struct nodehost *h = node_host(n);
	struct err e = {0};
	int sig = 0;

	if (!strcmp(text, STOP_SIGNAL_OF_IMAGE))
		text = json_string_value(json_object_get(root_launch_config(h->launch), "StopSignal"));
	if (text && *text && stop_signal_parse(text, &sig, &e) < 0)
		sim_verdict(s, CLASS_HARNESS, "node %s: the image's StopSignal: %s", n->name, e.msg);
	h->stop_signal = sig ? sig : SIGTERM;
}

void node_setup(struct sim *s, struct node *n, const struct node_settings *settings)
{
	struct machine *m = machine_of(s->net, n);

	node_host(n)->is_dependency |= settings->dependency;
	if (settings->pid1) {
		node_host(n)->pid1 = settings->pid1;
		node_give_pid1_role(s, n);
	}
	if (settings->stop_signal)
		set_stop_signal(s, n, settings->stop_signal);
	if (settings->hostname) {
		const size_t size = strlen(settings->hostname) + 1;

		n->hostname = memcpy(arena_alloc(s->kern.arena, size), settings->hostname, size);
		hosts_alias(s, m,
			    n->name); /* /etc/hosts lists a node without an address only if that is its host name */
	}
	node_setup_machine(s, m, settings);
}

void node_setup_from_launch(struct sim *s, struct node *n)
{
	struct node_settings settings;
	const char *member;
	struct err e = {0};

	node_host(n)->stop_signal = SIGTERM;
	node_host(n)->is_dependency = s->cfg->scenario && strvec_has(&s->cfg->scenario->dependencies, n->name);
	node_settings_from_env(&settings, node_host(n)->launch->envp);
	if (node_settings_check(&settings, &member, &e) < 0)
		sim_verdict(s, CLASS_HARNESS, "node %s: its variable for %s: %s", n->name, member, e.msg);
	else
		node_setup(s, n, &settings);
	node_settings_clear(&settings);
}
