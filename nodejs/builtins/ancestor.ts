type Class = abstract new (...items: never[]) => object
type Constructor = new () => object
type Function = (this: object, ...items: unknown[]) => unknown

/** An existing object that the next constructor call initializes instead of creating a new one. */
let adopted: object | undefined

/**
 * Node's classes are plain functions, and older packages call them on their own objects: `net.Socket.call(this)`. To
 * support that, a simulated class must extend `ancestor(Parent)` and be exposed as `callable(Class)`.
 */
export function ancestor<Parent extends Class>(parent: Parent): Parent {
  function Ancestor(this: object, ...items: unknown[]): object {
    const self = adopted ?? this
    adopted = undefined
    Reflect.apply(parent as unknown as Function, self, items)
    return self
  }
  Ancestor.prototype = parent.prototype as object
  return Object.setPrototypeOf(Ancestor, parent) as Parent
}

/** Makes a class callable without `new`, either to create an instance or to initialize an existing `this`. */
export function callable<Own extends Class>(own: Own): Own {
  const outside: Own = new Proxy(own, {
    // With the proxy as `new.target`, every instance would get its own hidden class, which is slow.
    construct: (_target, items, newTarget) =>
      Reflect.construct(own as unknown as Constructor, items, newTarget === outside ? own : newTarget) as object,
    apply: (_target, self: unknown, items: unknown[]) => {
      if (self instanceof own) adopted = self
      try {
        return Reflect.construct(own as unknown as Constructor, items)
      } finally {
        adopted = undefined
      }
    },
  })
  Object.defineProperty(own.prototype, 'constructor', { value: outside, writable: true, configurable: true })
  return outside
}
