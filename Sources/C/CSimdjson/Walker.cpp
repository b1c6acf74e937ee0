#include "Walker.hpp"

#include <cstring>
#include <limits>
#include <string_view>

#include <strings.h>

namespace starling {

namespace {

/// A stack of open containers, one bit each: 1 for an object, 0 for an array.
class Nesting {
public:
    bool push(bool is_object) {
        if (depth_ == STARLING_JSON_DEPTH_MAX) { return false; }
        const uint64_t bit = uint64_t(1) << (depth_ % 64);
        if (is_object) { words_[depth_ / 64] |= bit; } else { words_[depth_ / 64] &= ~bit; }
        ++depth_;
        return true;
    }
    void pop() { --depth_; }
    bool is_empty() const { return depth_ == 0; }
    bool is_in_object() const { return (words_[(depth_ - 1) / 64] >> ((depth_ - 1) % 64)) & 1; }

private:
    uint64_t words_[STARLING_JSON_DEPTH_MAX / 64];
    size_t depth_ = 0;
};

/// Compares in one or two loads, which may reach into the padding after the text.
template <size_t size> bool starts_with(const uint8_t *text, const char (&start)[size]) {
    return std::memcmp(text, start, size - 1) == 0;
}

}  // namespace

bool Walker::fail_at(starling_json_fault fault, const uint8_t *position) {
    this->fault = fault;
    fault_offset = size_t(position - text_);
    return false;
}

bool Walker::fail(starling_json_fault fault) { return fail_at(fault, here()); }

bool Walker::take(char wanted) {
    if (peek() != uint8_t(wanted)) { return false; }
    ++next_;
    return true;
}

bool Walker::end() { return is_at_end() || fail(starling_json_fault_trailing); }

bool Walker::ends_here(const uint8_t *position) const {
    if (position >= end_) { return true; }
    switch (*position) {
    case ' ': case '\t': case '\n': case '\r': case ',': case ':': case '[': case ']': case '{': case '}': return true;
    default: return false;
    }
}

// MARK: Messages

bool Walker::message(starling_json_message &message) {
    message = {};
    scratch_.metrics.clear();
    scratch_.unescaped_count = 0;
    if (peek() != '{') {
        starling_json_value other = {};
        if (!value(other)) { return false; }
        message.kind = other.kind;
        return true;
    }
    message.kind = starling_json_kind_object;
    ++next_;
    bool goes_on = !take('}');
    while (goes_on) {
        Field name;
        if (!field(name)) { return false; }
        switch (name) {
        case Field::device_id:
            if (!value(message.device_id)) { return false; }
            break;
        case Field::timestamp:
            if (!value(message.timestamp)) { return false; }
            break;
        case Field::metrics:
            if (!metrics(message)) { return false; }
            break;
        default:
            if (!skip_value()) { return false; }
        }
        if (!object_goes_on(goes_on)) { return false; }
    }
    message.metrics = scratch_.metrics.data();
    message.metrics_count = scratch_.metrics.size();
    return true;
}

bool Walker::metrics(starling_json_message &message) {
    scratch_.metrics.clear();
    message.has_too_many_metrics = false;
    if (!take('[')) {
        starling_json_value other = {};
        if (!value(other)) { return false; }
        message.metrics_kind = other.kind;
        return true;
    }
    message.metrics_kind = starling_json_kind_array;
    bool goes_on = !take(']');
    while (goes_on) {
        starling_json_metric one = {};
        if (!metric(one)) { return false; }
        if (scratch_.metrics.size() < STARLING_JSON_METRICS_MAX) {
            scratch_.metrics.push_back(one);
        } else {
            message.has_too_many_metrics = true;
        }
        if (!array_goes_on(goes_on)) { return false; }
    }
    return true;
}

bool Walker::metric(starling_json_metric &metric) {
    if (!take('{')) {
        starling_json_value other = {};
        if (!value(other)) { return false; }
        metric.kind = other.kind;
        return true;
    }
    metric.kind = starling_json_kind_object;
    bool goes_on = !take('}');
    while (goes_on) {
        Field name;
        if (!field(name)) { return false; }
        switch (name) {
        case Field::type:
            if (!value(metric.type)) { return false; }
            break;
        case Field::value:
            if (!value(metric.value)) { return false; }
            break;
        case Field::state:
            if (!value(metric.state)) { return false; }
            break;
        case Field::unit:
            if (!value(metric.unit)) { return false; }
            break;
        default:
            if (!skip_value()) { return false; }
        }
        if (!object_goes_on(goes_on)) { return false; }
    }
    return true;
}

/// Reads a field's name and the colon after it.
inline bool Walker::field(Field &field) {
    if (peek() != '"') { return fail(starling_json_fault_key_expected); }
    // Most names are known and have no escapes. Comparing them with their closing quote saves searching for it.
    const uint8_t *const name = here() + 1;
    if (starts_with(name, "type\"")) { field = Field::type; }
    else if (starts_with(name, "value\"")) { field = Field::value; }
    else if (starts_with(name, "metrics\"")) { field = Field::metrics; }
    else if (starts_with(name, "device_id\"")) { field = Field::device_id; }
    else if (starts_with(name, "timestamp\"")) { field = Field::timestamp; }
    else { return other_field(field); }
    ++next_;
    return take(':') || fail(starling_json_fault_colon_expected);
}

/// Reads a name that is unknown or has escapes, and the colon after it.
bool Walker::other_field(Field &field) {
    starling_json_value key = {};
    if (!text(key)) { return false; }
    const std::string_view name(reinterpret_cast<const char *>(key.text), key.text_count);
    field = name == "type"      ? Field::type
          : name == "value"     ? Field::value
          : name == "state"     ? Field::state
          : name == "unit"      ? Field::unit
          : name == "metrics"   ? Field::metrics
          : name == "device_id" ? Field::device_id
          : name == "timestamp" ? Field::timestamp
                                : Field::unknown;
    return take(':') || fail(starling_json_fault_colon_expected);
}

bool Walker::object_goes_on(bool &goes_on) {
    goes_on = take(',');
    return goes_on || take('}') || fail(starling_json_fault_object_open);
}

bool Walker::array_goes_on(bool &goes_on) {
    goes_on = take(',');
    return goes_on || take(']') || fail(starling_json_fault_array_open);
}

// MARK: Values

bool Walker::tree(starling_json_value key, size_t depth, void *context, starling_json_visit_node visit) {
    const uint8_t first = peek();
    const bool is_object = first == '{';
    starling_json_value node = {};
    if (!is_object && first != '[') {
        if (!value(node)) { return false; }
        if (node.kind == starling_json_kind_boolean) { node.number = first == 't'; }
        visit(context, key, node);
        return true;
    }
    if (depth == STARLING_JSON_TREE_DEPTH_MAX) { return fail(starling_json_fault_too_deep); }
    ++next_;
    node.kind = is_object ? starling_json_kind_object : starling_json_kind_array;
    visit(context, key, node);
    bool goes_on = !take(is_object ? '}' : ']');
    while (goes_on) {
        starling_json_value name = {};
        if (is_object) {
            if (peek() != '"') { return fail(starling_json_fault_key_expected); }
            if (!text(name)) { return false; }
            if (!take(':')) { return fail(starling_json_fault_colon_expected); }
        }
        if (!tree(name, depth + 1, context, visit)) { return false; }
        if (!(is_object ? object_goes_on(goes_on) : array_goes_on(goes_on))) { return false; }
    }
    visit(context, {}, {});
    return true;
}

/// Reads any value. For an array or an object, only the kind is recorded.
bool Walker::value(starling_json_value &value) {
    value = {};
    switch (peek()) {
    case '"': return text(value);
    case '-': case '0': case '1': case '2': case '3': case '4': case '5': case '6': case '7': case '8': case '9':
        return number(value);
    case 'N': case 'I': case 'i': return not_finite(value);
    case '[': value.kind = starling_json_kind_array; break;
    case '{': value.kind = starling_json_kind_object; break;
    case 'n':
        if (!is_here("null", 4)) { return not_finite(value); }
        value.kind = starling_json_kind_null;
        break;
    default: value.kind = starling_json_kind_boolean;
    }
    return skip_value();
}

bool Walker::skip_value() {
    Nesting nesting;
    Field ignored;
    while (true) {
        const bool is_object = peek() == '{';
        if (is_object || peek() == '[') {
            if (!nesting.push(is_object)) { return fail(starling_json_fault_too_deep); }
            ++next_;
            if (!take(is_object ? '}' : ']')) {
                if (is_object && !field(ignored)) { return false; }
                continue;
            }
            nesting.pop();
        } else if (!skip_scalar()) {
            return false;
        }
        bool goes_on = false;
        while (!goes_on && !nesting.is_empty()) {
            if (nesting.is_in_object()) {
                if (!object_goes_on(goes_on) || (goes_on && !field(ignored))) { return false; }
            } else if (!array_goes_on(goes_on)) {
                return false;
            }
            if (!goes_on) { nesting.pop(); }
        }
        if (!goes_on) { return true; }
    }
}

bool Walker::skip_scalar() {
    starling_json_value ignored = {};
    switch (peek()) {
    case '"': return text(ignored);
    case 't': return literal("true", 4);
    case 'f': return literal("false", 5);
    case 'n': return is_here("null", 4) ? literal("null", 4) : not_finite(ignored);
    case '-': case '0': case '1': case '2': case '3': case '4': case '5': case '6': case '7': case '8': case '9':
        return number(ignored);
    case 'N': case 'I': case 'i': return not_finite(ignored);
    // The token is a bracket, a comma, the end of the text, or an invalid word such as True.
    default: return fail(starling_json_fault_value_expected);
    }
}

bool Walker::is_here(const char *word, size_t count) const {
    const uint8_t *start = here();
    return size_t(end_ - start) >= count && std::memcmp(start, word, count) == 0 && ends_here(start + count);
}

bool Walker::literal(const char *word, size_t count) {
    if (!is_here(word, count)) { return fail(starling_json_fault_literal); }
    ++next_;
    return true;
}

/// Reads NaN or infinity, ignoring case. Python writes `NaN` and `-Infinity`; C writes `nan`, `-nan` and `inf`.
bool Walker::not_finite(starling_json_value &value) {
    const uint8_t *word = here();
    const bool is_negative = *word == '-';
    if (is_negative) { ++word; }
    const auto is_word = [&](const char *expected, size_t count) {
        return size_t(end_ - word) >= count && strncasecmp(reinterpret_cast<const char *>(word), expected, count) == 0
            && ends_here(word + count);
    };
    if (is_word("nan", 3)) {
        value.number = std::numeric_limits<double>::quiet_NaN();
    } else if (is_word("inf", 3) || is_word("infinity", 8)) {
        value.number = std::numeric_limits<double>::infinity();
        if (is_negative) { value.number = -value.number; }
    } else if (is_negative || (*word >= '0' && *word <= '9')) {
        return fail(starling_json_fault_number);
    } else {
        return fail(*word == 'n' ? starling_json_fault_literal : starling_json_fault_value_expected);
    }
    value.kind = starling_json_kind_not_finite;
    ++next_;
    return true;
}

}  // namespace starling
