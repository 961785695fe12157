// Lets conda-forge's build of RocksDB link with the C++ library of GCC 12. That build expects three functions of newer
// versions. ops/dev/rocksdb-download.sh adds this file to the library.

// Before GCC 13, including this header is what initialises the standard streams.
#include <iostream>

#include <cstring>
#include <exception>
#include <vector>

extern "C" {

// std::ios_base_library_init(), which only marks the need for initialised streams.
__attribute__((weak)) void _ZSt21ios_base_library_initv() {}

__attribute__((weak)) void __cxa_call_terminate(void *) noexcept { std::terminate(); }

// std::string::_M_replace_cold(). It replaces `old_size` characters at `place` by a part of the same string, and keeps
// the `tail_size` characters after them.
__attribute__((weak)) void _ZNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEE15_M_replace_coldEPcmPKcmm(
    void *, char *place, std::size_t old_size, const char *source, std::size_t new_size, std::size_t tail_size) {
    const std::vector<char> replacement(source, source + new_size);
    std::memmove(place + new_size, place + old_size, tail_size);
    std::copy(replacement.begin(), replacement.end(), place);
}
}
