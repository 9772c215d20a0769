/* Copies the embedded Go SDK into the current module, and names the copy in go.mod. */
#ifndef CLI_SDK_GO_MODULE_H
#define CLI_SDK_GO_MODULE_H

#define GO_SDK_PARENT "third_party"
#define GO_SDK_COPY GO_SDK_PARENT "/simrun"

/* Prints what it did, or why it could not. Returns the exit status. */
int go_module_add_sdk(void);

#endif
