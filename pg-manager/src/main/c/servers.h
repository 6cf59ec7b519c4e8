// Finds and signals the processes of one PostgreSQL server without relying on stored PIDs.
#ifndef SERVERS_H
#define SERVERS_H

// Selects the server by its executable name and working directory.
// The directory need not exist yet.
void servers_of(const char *directory, const char *program);

// Sends a signal to every process of the server, or only counts them if the signal is 0.
// Returns the number of processes.
int signal_servers(int signal);

// Returns a pidfd; -1 if the process does not exist or the kernel is too old.
int open_process(int pid);

#endif
