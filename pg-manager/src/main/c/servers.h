// Keeps hold of the processes of one PostgreSQL server, and signals them.
#ifndef SERVERS_H
#define SERVERS_H

#include <stddef.h>

// Selects the server by its data directory, which need not exist yet, and its executable name.
// state_file: the guard's state file, next to which the agent records the server
void servers_of(const char *state_file, const char *directory, const char *program);

// Takes hold of the server that the agent has recorded.
void hold_recorded(void);

// Takes hold of the server that runs in the data directory, unless another is held.
void hold_unrecorded(void);

// Returns the PID of the postmaster that is held; 0 if it is not running.
int held_postmaster(void);

// Sends a signal to every process of the server, or only counts them if the signal is 0.
// Returns the number of processes.
int signal_servers(int signal);

// Returns a pidfd; -1 if the process does not exist or the kernel is too old.
int open_process(int pid);

// Return the length of the text, which is terminated; 0 if it cannot be read. The second reads /proc/PID/NAME.
size_t read_text(const char *path, char *text, size_t size);
size_t read_entry(int pid, const char *name, char *text, size_t size);

#endif
