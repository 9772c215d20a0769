/* The part of a run directory that holds the run's own files: files/ and files.jsonl. */
#ifndef STORE_RUNDIR_RUNDIR_FILES_H
#define STORE_RUNDIR_RUNDIR_FILES_H

struct files_request;

/*
 * Writes files/ and files.jsonl into `dir`, unless `files` is NULL or the run changed no file. An error does not fail
 * the run directory: it is recorded in files.jsonl, or printed if that cannot be written.
 */
void rundir_write_files(int dir, struct files_request *files);

#endif
