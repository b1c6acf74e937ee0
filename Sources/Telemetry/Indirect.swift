/// Keeps a large value on the heap, so that its container is cheap to copy and a hash table's empty places stay small.
///
/// The value is changed in place. An array of one element provides the copy-on-write.
@usableFromInline @propertyWrapper
package struct Indirect<Value: Hashable & Sendable>: Hashable, Sendable {
    @usableFromInline var box: [Value]

    @inlinable package init(wrappedValue: Value) { box = [wrappedValue] }

    @inlinable package var wrappedValue: Value {
        _read { yield box[0] }
        _modify { yield &box[0] }
    }

    /// See `Prefetch`.
    @inlinable package mutating func prefetch() { box.prefetch(first: 1) }
}

/// Like `Indirect`, but nil takes no memory on the heap.
@usableFromInline @propertyWrapper
package struct IndirectOptional<Value: Hashable & Sendable>: Hashable, Sendable {
    @usableFromInline var box: [Value?]

    @inlinable package init(wrappedValue: Value?) { box = wrappedValue == nil ? [] : [wrappedValue] }

    @inlinable package var hasValue: Bool { !box.isEmpty }

    @inlinable package var wrappedValue: Value? {
        get { box.isEmpty ? nil : box[0] }
        _modify {
            guard box.isEmpty else {
                // A comparison with nil would copy the value.
                defer { if case .none = box[0] { box = [] } }
                yield &box[0]
                return
            }
            var value: Value?
            defer { if case .some = value { box = [value] } }
            yield &value
        }
    }
}
