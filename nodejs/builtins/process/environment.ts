import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { Region } from '../../host/current.ts'
import { codedError } from '../../host/errors.ts'
import { isSupportedLocale } from '../../host/realm/locale.ts'

type Variables = Readonly<Record<string, string>>

/** `process.env`, whose values are strings. As in Node the locale is read once, and `TZ` whenever it changes. */
export function environmentOf(
  variables: Variables,
  region: Region,
  onSet: (name: string, value: string) => void,
): Record<string, string> {
  region.locale = localeOf(variables)
  region.timeZone = timeZoneOf(variables['TZ'])
  const set = (target: Record<string, string>, name: string | symbol, value: unknown): boolean => {
    if (name === 'TZ') region.timeZone = timeZoneOf(String(value))
    if (name !== '') target[`${name as string}`] = `${value as string}`
    onSet(name as string, target[name as string] ?? '')
    return true
  }
  return new Proxy(
    { ...variables },
    {
      set,
      defineProperty: (target, name, descriptor) => {
        if (descriptor.configurable && descriptor.writable && descriptor.enumerable)
          return set(target, name, descriptor.value)
        const problem =
          descriptor.get || descriptor.set
            ? 'does not accept an accessor(getter/setter) descriptor'
            : 'only accepts a configurable, writable, and enumerable data descriptor'
        throw codedError('ERR_INVALID_OBJECT_DEFINE_PROPERTY', `'process.env' ${problem}`, TypeError)
      },
      deleteProperty: (target, name) => {
        if (name === 'TZ') region.timeZone = 'UTC'
        return Reflect.deleteProperty(target, name)
      },
    },
  )
}

function localeOf({ LC_ALL, LC_MESSAGES, LANG }: Variables): string {
  const locale = /^[a-z]{2,3}(?:[_-](?:[a-z]{2}|\d{3}))?(?=$|[.@])/i
    .exec(LC_ALL || LC_MESSAGES || LANG || '')?.[0]
    .replace('_', '-')
  return locale !== undefined && isSupportedLocale(locale) ? locale : 'en-US'
}

const knownZones = new Set<string>()

function timeZoneOf(variable = ''): string {
  const timeZone = variable.replace(/^:?(?:\/usr\/share\/zoneinfo\/)?/, '')
  if (['', 'UTC', 'UTC0', '/etc/localtime'].includes(timeZone)) return 'UTC'
  try {
    if (!knownZones.has(timeZone)) Intl.DateTimeFormat('en-US', { timeZone })
  } catch {
    throw new UsageError(
      'unknown-time-zone',
      `Unknown time zone TZ=${variable}. Use an IANA name such as Europe/Berlin, or UTC.`,
    )
  }
  knownZones.add(timeZone)
  return timeZone
}
