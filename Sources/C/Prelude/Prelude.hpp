// The headers that most C++ files of the build include. See clang.cfg.
#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <initializer_list>
#include <iterator>
#include <limits>
#include <memory>
#include <new>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>

// BoringSSL's files spend most of their time on its own headers, which these three include.
#if __has_include(<CNIOBoringSSL_ssl.h>)
#include <CNIOBoringSSL_ssl.h>
#include <../crypto/x509/internal.h>
#include <../ssl/internal.h>
#ifndef RAND_bytes
#error "BoringSSL's functions would lose their prefix; see clang.cfg"
#endif
#endif
