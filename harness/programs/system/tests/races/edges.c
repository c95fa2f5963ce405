// Reports edges as the SDKs of Antithesis do: by their numbers, and through the guards of a compiler.
#include <dlfcn.h>
#include <stdint.h>
#include <stdio.h>
#include <unistd.h>

void called(void) { puts("up"); }
void never_called(void) { puts("down"); }

int main(int count, char **arguments) {
    void *library = dlopen("/usr/lib/libvoidstar.so", RTLD_NOW);
    size_t (*module)(size_t, const char *) = dlsym(library, "init_coverage_module");
    int (*notify)(size_t) = dlsym(library, "notify_coverage");
    void (*init)(uint32_t *, uint32_t *) = dlsym(library, "__sanitizer_cov_trace_pc_guard_init");
    void (*guard)(uint32_t *, uint64_t) = dlsym(library, "__sanitizer_cov_trace_pc_guard_internal");
    static uint32_t guards[40];
    size_t first = module(10, "/symbols/go-app.sym.tsv");
    init(guards, guards + 40);
    init(guards, guards + 40);
    for (int round = 0; round < 1000000; round++) {
        notify(first + 1), notify(first + 4), notify(first + 10);
        guard(guards, 0), guard(guards + 39, 0);
    }
    count > 1 && arguments[1] ? never_called() : called();
    fflush(stdout);
    pause();
}
