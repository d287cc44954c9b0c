import { running } from '../current.ts'
import { type AnyFunction, intercept } from '../intercept.ts'
import { useProgramTimeZone } from './time-zone.ts'

const { Collator, getCanonicalLocales } = Intl
const supported = new Map<string, boolean>()

export function isSupportedLocale(locale: string): boolean {
  if (!supported.has(locale)) supported.set(locale, Collator.supportedLocalesOf(locale).length > 0)
  return supported.get(locale)!
}

/** Adds the program's locale as a fallback. V8 would use the host's if no locale is given or none is supported. */
function withFallback(locales: unknown): unknown {
  const { locale } = running!.region
  if (locales === undefined) return locale
  // The engine caches formatters only for a single string.
  if (typeof locales === 'string' && isSupportedLocale(locales)) return locales
  return [...getCanonicalLocales(locales as string[]), locale]
}

/** Fills in the locale at `index`, and the time zone in the options that follow it. */
function withRegion(items: unknown[], index: number, hasZone: boolean): unknown[] {
  if (running === undefined) return items
  items[index] = withFallback(items[index])
  const options = items[index + 1] as Intl.DateTimeFormatOptions | null | undefined
  if (hasZone && options !== null && options?.timeZone === undefined)
    items[index + 1] = Object.create(Object(options) as object, { timeZone: { value: running.region.timeZone } })
  return items
}

/** Makes a realm use the locale and the time zone of the running program instead of the host's. */
export function localize(scope: typeof globalThis): void {
  useProgramTimeZone(scope.Date)
  const methods: readonly (readonly [{ readonly prototype: object }, readonly string[]])[] = [
    [scope.String, ['localeCompare', 'toLocaleLowerCase', 'toLocaleUpperCase']],
    [scope.Number, ['toLocaleString']],
    [scope.BigInt, ['toLocaleString']],
    [scope.Date, ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString']],
  ]
  for (const [owner, names] of methods) {
    const hasZone = owner === scope.Date
    for (const name of names)
      intercept(owner.prototype, name, (real, self, items) =>
        Reflect.apply(real, self, withRegion(items, name === 'localeCompare' ? 1 : 0, hasZone)),
      )
  }
  for (const name of Object.getOwnPropertyNames(scope.Intl)) {
    const real = Reflect.get(scope.Intl, name) as AnyFunction
    if (!('supportedLocalesOf' in Object(real))) continue
    const hasZone = name === 'DateTimeFormat'
    const own: AnyFunction = new Proxy(real, {
      apply: (target, self, items) => Reflect.apply(target, self, withRegion(items, 0, hasZone)),
      construct: (target, items, newTarget) =>
        Reflect.construct(target, withRegion(items, 0, hasZone), newTarget === own ? target : newTarget) as object,
    })
    Reflect.set(real.prototype as object, 'constructor', own)
    Reflect.set(scope.Intl, name, own)
  }
}
