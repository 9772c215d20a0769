# shellcheck shell=bash
need cc
conda_package rocksdb=11.8.1
# shellcheck disable=SC2016 # the loader expands it
cc -g -O1 -o build/server -I../../../sdk/c -Ibuild/conda/include server.c ../../../sdk/c/*.c \
	-Lbuild/conda/lib -lrocksdb -pthread -Wl,-rpath,'$ORIGIN/conda/lib'
