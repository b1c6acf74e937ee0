#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/// Parses JSON bodies of reading messages into plain values. The parser knows JSON's grammar and a message's fields.
/// The caller validates names, times and values.
///
/// simdjson's first stage finds the tokens and checks UTF-8, unclosed strings and raw control characters. Neither of
/// its second stages fits: the DOM rejects a whole document for one 1e400 and reports no position, and On-Demand does
/// not validate what it skips. `Walker` replaces them.

#ifdef __cplusplus
extern "C" {
#endif

enum {
    /// Maximum nesting depth. A message needs 4 levels. Nesting uses no call stack.
    STARLING_JSON_DEPTH_MAX = 1024,
    /// Maximum nesting depth for `starling_json_parse_tree`, which recurses.
    STARLING_JSON_TREE_DEPTH_MAX = 32,
    /// Maximum metrics kept for one message. An 8 MiB body holds at most 364,722 valid ones, at 23 bytes each.
    STARLING_JSON_METRICS_MAX = 400000,
    /// A parser that grew beyond this size for one body releases the memory afterwards.
    STARLING_JSON_KEPT_BYTES = 262144,
};

typedef enum __attribute__((enum_extensibility(closed))) starling_json_kind : uint8_t {
    starling_json_kind_absent,
    starling_json_kind_null,
    starling_json_kind_boolean,
    /// A finite number.
    starling_json_kind_number,
    /// A valid JSON number beyond the range of a double, such as 1e400.
    starling_json_kind_infinite,
    /// `NaN` or `Infinity`, in `number`. JSON has no such words, but Python's `json.dumps` writes them, and C's `printf`
    /// writes `nan` and `inf`.
    starling_json_kind_not_finite,
    starling_json_kind_text,
    /// A string with a lone surrogate, which is not valid Unicode.
    starling_json_kind_broken_text,
    starling_json_kind_array,
    starling_json_kind_object,
} starling_json_kind;

typedef enum __attribute__((enum_extensibility(closed))) starling_json_fault : uint8_t {
    starling_json_fault_none,
    /// Nothing but white space.
    starling_json_fault_empty,
    starling_json_fault_utf8,
    starling_json_fault_unclosed_string,
    starling_json_fault_raw_control,
    starling_json_fault_value_expected,
    starling_json_fault_key_expected,
    starling_json_fault_colon_expected,
    /// `,` or `}` expected.
    starling_json_fault_object_open,
    /// `,` or `]` expected.
    starling_json_fault_array_open,
    starling_json_fault_literal,
    starling_json_fault_number,
    starling_json_fault_escape,
    starling_json_fault_too_deep,
    /// There is more data after the value.
    starling_json_fault_trailing,
} starling_json_fault;

typedef struct {
    /// Unescaped UTF-8 for the kind `text`; a `number` as it was written. Valid until `visit` returns.
    const uint8_t *text;
    /// Set for the kinds `number` and `not_finite`.
    double number;
    uint32_t text_count;
    starling_json_kind kind;
} starling_json_value;

typedef struct {
    starling_json_value type;
    starling_json_value value;
    starling_json_value state;
    starling_json_value unit;
    /// The kind of the array element. The fields above are set only for an object.
    starling_json_kind kind;
} starling_json_metric;

typedef struct {
    /// Zero-based index of the array element or line.
    uint64_t index;
    /// NDJSON only. Unless `none`, the line is malformed at byte `fault_offset` of the body, and the fields below are
    /// unset.
    starling_json_fault fault;
    size_t fault_offset;
    /// The kind of the message. The fields below are set only for an object.
    starling_json_kind kind;
    /// If a field occurs twice, the last one wins.
    starling_json_value device_id;
    starling_json_value timestamp;
    /// If this is `array`, `metrics` holds its elements until `visit` returns.
    starling_json_kind metrics_kind;
    /// The array exceeds STARLING_JSON_METRICS_MAX elements, and `metrics` is truncated.
    bool has_too_many_metrics;
    size_t metrics_count;
    const starling_json_metric *metrics;
} starling_json_message;

typedef struct {
    /// Unless `none`, the body is malformed at byte `offset`, and the caller must discard the visited messages. `utf8`,
    /// `unclosed_string` and `raw_control` have no position: `offset` is the start of the JSON text.
    starling_json_fault fault;
    size_t offset;
} starling_json_outcome;

typedef void (*starling_json_visit)(void *context, const starling_json_message *message);

/// `key` has the kind `absent` outside an object. A boolean is 0 or 1 in `number`. The members of an array or object
/// follow it, and then a value of the kind `absent`.
typedef void (*starling_json_visit_node)(void *context, starling_json_value key, starling_json_value value);

/// Buffers reused between bodies. Any thread may use a parser, for one body at a time.
typedef struct starling_json_parser starling_json_parser;

starling_json_parser *starling_json_parser_create(void);
void starling_json_parser_destroy(starling_json_parser *parser);

/// Parses one message or an array of them. Calls `visit` for each message in order, as soon as it is read.
starling_json_outcome starling_json_parse_document(
    starling_json_parser *parser, const uint8_t *body, size_t count, void *context, starling_json_visit visit);

/// Parses one message per line. Blank lines are counted and skipped. A malformed line is visited with its fault.
void starling_json_parse_lines(
    starling_json_parser *parser, const uint8_t *body, size_t count, void *context, starling_json_visit visit);

/// Parses any JSON text, and visits its values in order. After a fault the caller must discard them.
starling_json_fault starling_json_parse_tree(
    starling_json_parser *parser, const uint8_t *body, size_t count, void *context, starling_json_visit_node visit);

#ifdef __cplusplus
}
#endif
