import { running } from '../current.ts'

type Formatter = (error: unknown, frames: NodeJS.CallSite[]) => unknown

/**
 * Gives a program's own `Error.prepareStackTrace` the paths that the program knows, because packages such as bindings
 * find their files that way. Returns a function that restores the default.
 */
export function translateCallSites(errorClass: ErrorConstructor): () => void {
  const initial = errorClass.prepareStackTrace as Formatter
  const wrappers = new WeakMap<Formatter, Formatter>([[initial, initial]])
  let current: unknown = initial
  const wrap = (format: Formatter): Formatter => {
    if (!wrappers.has(format)) {
      const wrapper = new Proxy(format, {
        apply: (target, self, [error, frames]: Parameters<Formatter>) =>
          target.call(self, error, frames.map(translated)),
      })
      wrappers.set(format, wrapper).set(wrapper, wrapper)
    }
    return wrappers.get(format)!
  }
  Object.defineProperty(errorClass, 'prepareStackTrace', {
    configurable: true,
    get: () => current,
    set: (value: unknown) => {
      current = typeof value === 'function' ? wrap(value as Formatter) : value
    },
  })
  return () => (current = initial)
}

const originals = new WeakMap<NodeJS.CallSite, NodeJS.CallSite>()

/** A program's formatter may pass its frames on to the default one. */
export function originalCallSite(frame: NodeJS.CallSite): NodeJS.CallSite {
  return originals.get(frame) ?? frame
}

function translated(frame: NodeJS.CallSite): NodeJS.CallSite {
  const file = frame.getFileName()
  if (!file || running === undefined || originals.has(frame)) return frame
  // Only Petrel's own modules are loaded by URL.
  const seen = file.startsWith('file:') ? 'node:internal/petrel' : running.place.seen(file)
  const proxy = new Proxy(frame, {
    get: (target, key) => {
      if (key === 'getFileName' || key === 'getScriptNameOrSourceURL') return () => seen
      if (key === 'toString') return () => String(target).replace(file, () => seen)
      const member = Reflect.get(target, key) as unknown
      return typeof member === 'function' ? (member.bind(target) as unknown) : member
    },
  })
  originals.set(proxy, frame)
  return proxy
}
