// Before any C# runs, the runtime unpacks its type tables, 12 MB, into the section .hydrated. One page fault for each
// 4 kB of it is half of the time that the program takes to start, which each readiness probe pays.
#include <stdint.h>
#include <sys/mman.h>
#include <unistd.h>

#ifndef MADV_POPULATE_WRITE
#define MADV_POPULATE_WRITE 23 // Linux 5.14
#endif

// The linker defines them: see Clarion.csproj.
extern char hydrated_begin[], hydrated_end[];

// Both are advice: a kernel that takes neither hands out the same pages one by one.
__attribute__((constructor)) static void prefault(void)
{
    uintptr_t begin = (uintptr_t)hydrated_begin & -(uintptr_t)getpagesize();
    madvise((void *)begin, (uintptr_t)hydrated_end - begin, MADV_HUGEPAGE);
    madvise((void *)begin, (uintptr_t)hydrated_end - begin, MADV_POPULATE_WRITE);
}
