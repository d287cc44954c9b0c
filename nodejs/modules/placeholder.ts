/**
 * Stands in for a module that cannot run. It has every member, so it can be imported, destructured and extended. Calling
 * or converting any part of it calls `use`, which normally throws.
 */
export function placeholder(name: string, use: (name: string) => void): unknown {
  const members = new Map<string, unknown>()
  const call = (): object => {
    use(name)
    return placeholder(`${name}()`, use) as object
  }
  return new Proxy(function unavailable() {}, {
    apply: call,
    construct: call,
    get: (target, key) => {
      if (key === Symbol.toPrimitive) return () => (use(name), '')
      if (typeof key === 'symbol' || key === 'then' || key in target) return Reflect.get(target, key) as unknown
      // Without this mark, compiled imports copy the keys, of which there are none.
      if (key === '__esModule') return true
      if (!members.has(key)) members.set(key, placeholder(`${name}.${key}`, use))
      return members.get(key)
    },
  })
}
