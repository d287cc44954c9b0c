/**
 * Equivalent to `{ ...base, ...more }`, for hot paths. V8 gives each result of a spread with extra fields its own
 * hidden class, so reading its fields misses the inline caches.
 */
export function extended<Base extends object, const More extends object>(base: Base, more: More): Extended<Base, More> {
  return Object.assign({}, base, more) as unknown as Extended<Base, More>
}

type Extended<Base, More> = Base extends unknown ? Omit<Base, keyof More> & More : never

/** Whether a value is an object with named fields, as opposed to an array, a map, a set or bytes. */
export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !(Symbol.iterator in value) && !ArrayBuffer.isView(value)
}
