export type AnyFunction = (this: unknown, ...items: unknown[]) => unknown

/** Routes calls of a method through `call`, if the method exists. Its name, length and other properties are kept. */
export function intercept(
  owner: object,
  name: string,
  call: (real: AnyFunction, self: unknown, items: unknown[]) => unknown,
): void {
  const real = Reflect.get(owner, name) as unknown
  if (typeof real === 'function') Reflect.set(owner, name, new Proxy(real as AnyFunction, { apply: call }))
}
