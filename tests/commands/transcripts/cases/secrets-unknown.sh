# shellcheck shell=bash
# Commands refuse a private run whose record of secrets is damaged or missing.
script test.sh <<'END'
echo "no login with $1"
exit 1
END
capture env API_KEY=Zq81madeup1 simrun ./test.sh Zq81madeup1
echo '[{' >.simrun/seed-1/secrets.json
piped simrun pin seed-1 pin.json
rm .simrun/seed-1/secrets.json
piped simrun pin seed-1 pin.json
for command in pack shrink why retest; do piped simrun "$command" seed-1; done
mask 's/[0-9]{4}-[0-9]{2}-[0-9]{2} [0-9]{2}:[0-9]{2}/DATE/'
piped simrun runs seed-1
