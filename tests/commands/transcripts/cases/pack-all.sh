# shellcheck shell=bash
# A CI job packs its runs, of which one has a secret and one is damaged, and the next job removes them.
script test.sh <<'END'
echo "no login with $1"
exit 1
END
capture env API_KEY=Zq81madeup1 simrun ./test.sh Zq81madeup1
mkdir .simrun/damaged lib
echo '{' >.simrun/damaged/run.json
ln -s .simrun lib/.simrun # a loop, which not even root can read
mask 's/\([0-9.]+ [KM]iB\)/(SIZE)/' 's/(is damaged: line 2): .*/\1: REASON/'
piped simrun pack -all upload
rm -r lib
piped simrun runs -remove -all
