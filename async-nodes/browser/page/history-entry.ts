/** The entry of the session history that a tab shows. It outlives a reload, and says how its document was reached. */
import type { AbsentFeatures } from '../../../nodejs/host/absent-features.ts'
import { type DomObject, put } from './dom.ts'

export interface HistoryEntry {
  /** The value of `history.state`. */
  readonly state: unknown
  readonly referrer: string
  readonly type: 'navigate' | 'reload'
  /** How many entries come before and after it. */
  readonly earlier: number
  readonly later: number
  /** The name of the window, which the tab keeps. */
  readonly name: string
}

export const FIRST_ENTRY: HistoryEntry = { state: null, referrer: '', type: 'navigate', earlier: 0, later: 0, name: '' }

const LEGACY_TYPES = { navigate: 0, reload: 1 }
const TRAVERSAL = ['going back to another document', 'Open that page with a link or with location instead'] as const

/** The entry to which a navigation leads. */
export function nextEntry(current: HistoryEntry, referrer: string, replaces: boolean): HistoryEntry {
  const position = replaces ? {} : { earlier: current.earlier + 1, later: 0 }
  return { ...current, ...position, state: null, referrer, type: 'navigate' }
}

/** Shows an entry in a new window. Returns a function that gives the entry which the page has reached since. */
export function showEntry(window: DomObject, entry: HistoryEntry, absent: AbsentFeatures): () => HistoryEntry {
  const { history, document, History } = window
  const ownLength = Object.getOwnPropertyDescriptor(History.prototype, 'length')!.get!
  const countOwn = (): number => ownLength.call(history) as number
  // jsdom has no public way to ask for the position. This member has had its place from version 26 to 31.
  const findIndex = (): number => window['_sessionHistory']._currentIndex as number
  const countLater = (): number => (countOwn() === 1 ? entry.later : countOwn() - 1 - findIndex())
  const reached = (): HistoryEntry => ({
    ...entry,
    state: history.state,
    name: String(window['name']),
    earlier: entry.earlier + findIndex(),
    later: countLater(),
  })
  Object.defineProperty(history, 'length', { get: () => entry.earlier + findIndex() + 1 + countLater() })
  Object.defineProperty(document, 'referrer', { configurable: true, get: () => entry.referrer })
  window['name'] = entry.name
  if (entry.state !== null) history.replaceState(copyInto(window, entry.state), '')
  showType(window['performance'], entry.type, window['location'].href)

  const watchTraversal = (name: string, stepsOf: (given: unknown) => number): void => {
    const apply = (method: () => void, self: unknown, items: unknown[]): void => {
      const index = findIndex() + stepsOf(items[0])
      const isEarlier = index < 0 && -index <= entry.earlier
      if (isEarlier || (index >= countOwn() && index <= findIndex() + countLater())) absent.probed(...TRAVERSAL)
      Reflect.apply(method, self, items)
    }
    History.prototype[name] = new Proxy(History.prototype[name] as () => void, { apply })
  }
  watchTraversal('back', () => -1)
  watchTraversal('forward', () => 1)
  watchTraversal('go', Number)
  return reached
}

/** The state is an object of the previous page's realm. Routers test its plain objects against their own `Object`. */
function copyInto(window: DomObject, value: unknown, copies = new Map<unknown, unknown>()): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (copies.has(value)) return copies.get(value)
  const isPlain = Object.prototype.toString.call(value) === '[object Object]'
  if (!isPlain && !Array.isArray(value)) return window['structuredClone'](value)
  const copy = (isPlain ? new window['Object']() : new window['Array']()) as DomObject
  copies.set(value, copy)
  for (const [key, item] of Object.entries(value)) copy[key] = copyInto(window, item, copies)
  return copy
}

/** Each process of a tab has a `performance` of its own. */
function showType(performance: DomObject, type: HistoryEntry['type'], address: string): void {
  const { getEntriesByType } = performance
  const timing = { entryType: 'navigation', name: address, type, startTime: 0, duration: 0 }
  put(performance, 'getEntriesByType', (wanted: string): unknown =>
    wanted === 'navigation' ? [timing] : getEntriesByType(wanted),
  )
  put(performance, 'navigation', { type: LEGACY_TYPES[type], TYPE_NAVIGATE: 0, TYPE_RELOAD: 1, TYPE_BACK_FORWARD: 2 })
}
