# shellcheck shell=bash disable=SC2154
# Types command lines into each shell, on a terminal. "^" stands for Tab.

completion_cases='hun^	hunt
-vers^	-version
-until-f^	-until-fail
hunt -corp^	hunt -corpus
hunt --corp^	hunt --corpus
replay -corp^	replay -corp
mutate -until-f^	mutate -until-fail
-sched st^	-sched sticky
-sched=st^	-sched=sticky
-faults crash,partit^	-faults crash,partition
-fault crash:node=a -q -disk xf^	-fault crash:node=a -q -disk xfs
-json only-^	-json only-file
-seed only-^	-seed only-
check only-^	check only-file
hunt -j 2 ./only-^	hunt -j 2 ./only-file
replay -v seed-^	replay -v seed-17
sdk g^	sdk go
-templates functi^x	-templates functions/x
help shri^	help shrink
slurm -shards 2 hunt -corp^	slurm -shards 2 hunt -corpus
start node -entryp^	start node -entrypoint
-env A=b:c guest own^	-env A=b:c guest own-word
guest -until-f^	guest -until-f'

# In the shell, simrun is a function that records its arguments, and guest is a program with a completion of its own.
type_into() { # NAME SHELL SETUP
	rm -f typed
	{ echo "$3" && cut -f1 <<<"$completion_cases" | tr ^ '\t' | sed 's/^/simrun /' && echo exit; } >keys
	HOME=$PWD TERM=vt100 timeout -k 5 120 env -u XDG_CONFIG_HOME -u XDG_DATA_HOME SHELL=/bin/sh script -qec "$2" /dev/null <keys >"$out" 2>&1
	equal "completion in $1" "$(cat typed)" "$(cut -f2 <<<"$completion_cases")"
}

test_completion() {
	local scripts=${simrun%/*}/completion
	run_make "$(realpath -m --relative-to="$top" "$scripts")".{bash,zsh,fish}
	ended_with 'the completion scripts are generated' 0
	# fish would index every manual in the background if generated_completions were missing.
	mkdir -p shell/{.simrun/seed-17,functions,.local/share/fish/generated_completions} && cd shell || return
	touch .simrun/seed-17/run.json only-file && chmod +x only-file
	cp "$scripts.zsh" functions/_simrun

	if [ ! -f /usr/share/bash-completion/bash_completion ]; then
		skip 'completion in bash' 'no bash-completion'
	elif have 'completion in bash' script; then
		type_into bash 'bash --norc -i' ". /usr/share/bash-completion/bash_completion; . '$scripts.bash'; \
  simrun() { echo \"\$*\" >>typed; }; complete -W own-word guest"
	fi
	have 'completion in zsh' script zsh && type_into zsh 'zsh -f -i' \
		"fpath+=(\$PWD/functions); autoload compinit; compinit -u -D; simrun() { print -r -- \"\$*\" >>typed; }; own() { compadd own-word; }; compdef own guest"
	have 'completion in fish' script fish && type_into fish 'fish --no-config -i' \
		"source '$scripts.fish'; function simrun; echo \"\$argv\" >>typed; end; function guest; end; complete -c guest -f -a own-word"
}
