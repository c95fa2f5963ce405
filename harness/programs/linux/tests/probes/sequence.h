// What the probes with random sequences of calls share. `probe sequence SEED` makes the calls of one seed.
#pragma once
#include "probe.h"

static uint64_t state;

static inline void seed_from_arguments(void) {
    reset_process();
    state = strtoull(arguments[2], NULL, 10) * 0x9e3779b97f4a7c15 + 1;
}

// A number below `bound`, from a linear congruential generator.
static inline long below(long bound) {
    state = state * 6364136223846793005 + 1442695040888963407;
    return (state >> 33) % bound;
}

#define ONE_OF(first, ...) ({ typeof(0 ? first : first) all[] = {first, __VA_ARGS__}; all[below(COUNT(all))]; })

// Prints a call, whose arguments `format` describes, with its result.
#define STEP(call, format, ...) ({                                                     \
    long result = (call);                                                              \
    if (result < 0) say(format " = %s", __VA_ARGS__, error_name(errno));                \
    else say(format " = %ld", __VA_ARGS__, result);                                     \
    result;                                                                            \
})

// Fills the start of `buffer` with letters.
static inline char *letters(long len) {
    for (long i = 0, first = below(26); i < len; i++) buffer[i] = 'a' + (first + i) % 26;
    return buffer;
}

// Prints a hash of the bytes that a call has read into `buffer`.
static inline void show_bytes(long len) {
    uint32_t hash = 0;
    for (long i = 0; i < len; i++) hash = hash * 31 + buffer[i];
    if (len > 0) say("  \"%s\", hash %x", printable(buffer, len < 12 ? len : 12), hash);
}
