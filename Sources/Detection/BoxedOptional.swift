/// A large optional value that is usually nil. It is boxed on the heap, so nil takes only one word.
@propertyWrapper
package enum BoxedOptional<Value: Hashable & Sendable>: Hashable, Sendable {
    case absent
    indirect case present(Value)

    package init(wrappedValue: Value?) { self = wrappedValue.map(Self.present) ?? .absent }

    package var wrappedValue: Value? {
        get { if case .present(let value) = self { value } else { nil } }
        set { self = Self(wrappedValue: newValue) }
    }
}
