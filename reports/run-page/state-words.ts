import { dataWords } from '../text/data.ts'
import { count, plural } from '../text/words.ts'

/** A value as the page shows it. */
export interface ShownValue {
  readonly text: string
  readonly isCut: boolean
}

export const MAX_VALUE_LENGTH = 5000
export const MAX_DEPTH = 7
export const MAX_ITEMS = 300
/** A value that is cut has another text after most changes, so it gets less room. */
const MAX_ITEMS_IF_CUT = 120
/** An object with more fields is a table, and is cut like a Map. */
const MAX_FIELDS = 20

/** Formats a field of a state. Lists that are too long keep their last items, because logs grow at the end. */
export function stateWords(value: unknown, itemCount: number): ShownValue {
  const writer = new TailWriter(itemCount > MAX_ITEMS ? MAX_ITEMS_IF_CUT : MAX_ITEMS)
  const text = writer.words(value, MAX_DEPTH)
  return text.length > MAX_VALUE_LENGTH ? cutText(text) : { text, isCut: writer.isCut }
}

/** Keeps the beginning and the end of a text that is too long. */
export function cutText(text: string): ShownValue {
  if (text.length <= MAX_VALUE_LENGTH) return { text, isCut: false }
  const half = MAX_VALUE_LENGTH / 2
  const gap = plural(text.length - MAX_VALUE_LENGTH, 'character')
  return { text: `${text.slice(0, half)} … ${gap} … ${text.slice(-half)}`, isCut: true }
}

class TailWriter {
  isCut = false
  private itemsLeft: number

  constructor(maxItems: number) {
    this.itemsLeft = maxItems
  }

  words(value: unknown, depth: number): string {
    if (typeof value !== 'object' || value === null) return dataWords(value)
    if (depth === 0 || ArrayBuffer.isView(value)) {
      this.isCut = true
      return dataWords(value, depth)
    }
    const inner = (item: unknown): string => this.words(item, depth - 1)
    if (Array.isArray(value)) return `[${this.tail(value, inner)}]`
    if (value instanceof Set) return `{${this.tail([...value], inner)}}`
    if (value instanceof Map)
      return `{${this.tail([...value.keys()], (key) => `${inner(key)} => ${inner(value.get(key))}`)}}`
    const names = Object.keys(value)
    const field = (name: string): string => `${name}: ${inner((value as Record<string, unknown>)[name])}`
    if (names.length > MAX_FIELDS) return `{${this.tail(names, field)}}`
    this.itemsLeft -= names.length
    return `{${names.map(field).join(', ')}}`
  }

  /** The last item is always written, so that one long list does not empty the lists after it. */
  private tail<Item>(items: readonly Item[], words: (item: Item) => string): string {
    const shown: string[] = []
    while (shown.length < items.length && (this.itemsLeft > 0 || shown.length === 0)) {
      this.itemsLeft--
      shown.push(words(items[items.length - 1 - shown.length]!))
    }
    const earlierCount = items.length - shown.length
    if (earlierCount > 0) {
      this.isCut = true
      shown.push(`… ${count(earlierCount)} earlier`)
    }
    return shown.reverse().join(', ')
  }
}
