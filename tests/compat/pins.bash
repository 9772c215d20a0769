# shellcheck shell=bash disable=SC2154,SC2016
# What 0.4.0 was the first to store in pins and archives: the names of secrets, and archives without their values.
# Also its causes, which have no places.
# shellcheck source=tests/compat/programs.bash
. "$here/programs.bash"

enter_with secret
token=invented-4f9a1c77e2b0
echo '[ "${#API_TOKEN}" != 21 ] || simrun fail "the token is refused"' >login.sh
API_TOKEN=$token run "$old" -faults none -env API_TOKEN sh login.sh
find=.simrun/seed-1 store_find
silent_text "a secret: the release's pin has only its name" "$token" "$work/reports/find.pin.json"
API_TOKEN=$token run "$new" retest -runs 1 "$work/reports/find.pin.json"
ended 'a secret: retest takes it from the environment' 1 'the token is refused'
run "$new" retest -runs 1 "$work/reports/find.pin.json"
ended 'a secret: retest asks for it' 125 API_TOKEN
run "$old" pack -public -o "$work/reports/public.tar.zst" seed-1
API_TOKEN=$token run "$new" replay "$work/reports/public.tar.zst"
ended 'a secret: its public archive replays' 1 'the same run as recorded'

enter_with places
cat >'two races.c' <<'END'
#include <assert.h>
#include <pthread.h>
static volatile int stock, orders;
void *restock(void *arg) { stock = stock + 1; return arg; }
void *order(void *arg) { orders = orders + 1; return arg; }
int main(void) {
	pthread_t a, b;
	pthread_create(&a, NULL, WORK, NULL), pthread_create(&b, NULL, WORK, NULL);
	pthread_join(a, NULL), pthread_join(b, NULL);
	assert(stock + orders == 2);
}
END
gcc -g -pthread -DWORK=restock -o shop 'two races.c' || exit 1
hunted 'a race in a file with a blank' '.[0].config.switches | length > 0' -j 1 ./shop
accepted 'a race in a file with a blank' 'known, in ' hunt -runs 30 ./shop
gcc -g -pthread -DWORK=order -o shop 'two races.c' || exit 1
run "$new" hunt -j 1 -runs 200 -until-fail -known "$work/known" ./shop
ended 'its pin does not accept another race of that file' 1 'failure 1 of'
