// Programs that meet the visiting supervisor.
#include "probe.h"

// A call with padding after its return.
long parent(void);
extern const unsigned char parent_call[];
__asm__(".text\n.balign 64\nparent: mov $110, %eax\nparent_call: syscall\nret\n.fill 16, 1, 0xcc\n");

static void call_often(void) {
    for (int i = 0; i < 100; i++) parent();
}

static int is_rewritten(void) {
    return *(volatile const unsigned char *)parent_call != 0x0f;
}

// The address at which the rewritten call enters the supervisor.
static char *entrance(void) {
    const unsigned char *padding = parent_call + 2 + parent_call[1];
    int32_t distance;
    char *address;
    memcpy(&distance, padding + 1, sizeof distance);
    memcpy(&address, padding + 5 + distance + 12, sizeof address);
    return address;
}

// The second page of what the supervisor shares to switch. It has the supervisor's stack pointer.
static char *state_of_supervisor(void) {
    return *(char *volatile *)0x7ffff8000000 + PAGE;
}

HELPER(rewriting) {
    call_often();
    say("rewritten: %d", is_rewritten());
}

HELPER(calls_with_its_addresses) {
    call_often();
    int ends[2];
    MUST(pipe(ends));
    MUST(write(ends[1], "12345678", 8));
    say("%s", read(ends[0], state_of_supervisor(), 8) < 0 ? error_name(errno) : "read");
    say("%s", write(ends[1], entrance(), 8) < 0 ? error_name(errno) : "written");
}

HELPER(writes_over_it) {
    call_often();
    *(char *volatile *)state_of_supervisor() = NULL;
    say("written");
    parent();
}

HELPER(maps_its_addresses) {
    call_often();
    char *wanted = (char *)((uintptr_t)entrance() / PAGE * PAGE);
    char *found = mmap(wanted, PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    *found = 1;
    call_often();
    say("same: %d, rewritten: %d", found == wanted, is_rewritten());
}

HELPER(calls_for_ever) {
    call_often();
    say("ready");
    for (;;) call_often(), usleep(1);
}
