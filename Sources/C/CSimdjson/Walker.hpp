#pragma once

#include "CSimdjson.h"

#include <memory>
#include <vector>

namespace starling {

/// Buffers for the current message, reused between messages.
struct Scratch {
    std::vector<starling_json_metric> metrics;
    /// Unescaped strings of the current message. Sized like the JSON text, since unescaping never adds bytes.
    std::unique_ptr<uint8_t[]> unescaped;
    size_t unescaped_capacity = 0;
    size_t unescaped_count = 0;
};

/// Walks over the tokens of one JSON text and checks its grammar (RFC 8259) to the last byte.
///
/// Each method consumes the construct it is named after, or returns false with `fault` and `fault_offset` set. The
/// walker is unusable after a fault. Only `tree` recurses, to a fixed depth, so nesting cannot overflow the stack.
class Walker {
public:
    /// `tokens` are the offsets that simdjson's first stage found in `text`. At least 64 bytes after `text` must be
    /// readable, and the first of them must be white space or 0.
    Walker(const uint8_t *text, size_t count, const uint32_t *tokens, size_t tokens_count, Scratch &scratch)
        : text_(text), end_(text + count), tokens_(tokens), tokens_count_(tokens_count), scratch_(scratch) {}

    starling_json_fault fault = starling_json_fault_none;
    size_t fault_offset = 0;

    /// Reads one message, which may be any JSON value. The caller sets its index.
    bool message(starling_json_message &message);
    /// Reads any value and visits all that it contains.
    bool tree(starling_json_value key, size_t depth, void *context, starling_json_visit_node visit);
    /// Consumes the next token if it is `wanted`.
    bool take(char wanted);
    /// Checks that no tokens remain.
    bool end();
    bool fail(starling_json_fault fault);

private:
    enum class Field { device_id, timestamp, metrics, type, value, state, unit, unknown };

    bool field(Field &field);
    bool other_field(Field &field);
    bool object_goes_on(bool &goes_on);
    bool array_goes_on(bool &goes_on);
    bool metrics(starling_json_message &message);
    bool metric(starling_json_metric &metric);
    bool value(starling_json_value &value);
    bool skip_value();
    bool skip_scalar();
    bool text(starling_json_value &value);
    bool escaped_text(const uint8_t *start, const uint8_t *escape, starling_json_value &value);
    bool number(starling_json_value &value);
    bool literal(const char *word, size_t count);
    bool not_finite(starling_json_value &value);
    bool is_here(const char *word, size_t count) const;
    bool ends_here(const uint8_t *position) const;
    bool fail_at(starling_json_fault fault, const uint8_t *position);

    bool is_at_end() const { return next_ == tokens_count_; }
    const uint8_t *here() const { return is_at_end() ? end_ : text_ + tokens_[next_]; }
    /// Returns the next token's first byte, or 0 at the end. No token starts with 0.
    uint8_t peek() const { return is_at_end() ? 0 : text_[tokens_[next_]]; }

    const uint8_t *text_;
    const uint8_t *end_;
    const uint32_t *tokens_;
    size_t tokens_count_;
    size_t next_ = 0;
    Scratch &scratch_;
};

}  // namespace starling
