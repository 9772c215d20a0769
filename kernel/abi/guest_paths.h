/* The paths of the files that simrun adds to the sandbox. */
#ifndef ABI_GUEST_PATHS_H
#define ABI_GUEST_PATHS_H

#define VOIDSTAR_DIR "/usr/lib"
#define VOIDSTAR_NAME "libvoidstar.so"
#define SIMRUN_DEV "/dev/simrun"
#define OWN_BINARY_PATH SIMRUN_DEV "/bin/simrun" /* the binary of the running simrun */
#define STOP_FAULTS_PATH SIMRUN_DEV "/stop-faults"
#define JVM_AGENT_PATH SIMRUN_DEV "/libsimrun-jvm.so" /* only in a run that gives a JVM hooks */
#define OUTPUT_PATH SIMRUN_DEV "/output"      /* lines of messages: SIMRUN_OUTPUT */
#define SDK_JSONL_PATH SIMRUN_DEV "/sdk.jsonl" /* the same of Antithesis' SDKs: ANTITHESIS_OUTPUT_DIR */

#endif
