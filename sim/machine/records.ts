/**
 * As `{ ...base, ...more }`, for what is made often. V8 gives each result of a spread with further fields behind it a
 * hidden class of its own, so that whoever reads a field of it misses every cache of the engine.
 */
export function extended<Base extends object, const More extends object>(base: Base, more: More): Extended<Base, More> {
  return Object.assign({}, base, more) as unknown as Extended<Base, More>
}

type Extended<Base, More> = Base extends unknown ? Omit<Base, keyof More> & More : never
