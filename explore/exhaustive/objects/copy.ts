import { copyBytes, kindOf, listItems, withItems } from './containers.ts'

/** Returns the object to use in place of a copy, or undefined to copy it. */
type Substitute = (original: object) => object | undefined

/**
 * Deep-copies plain data, since machines and properties mutate their data in place. Two references to one object stay
 * aliased, also across calls.
 */
export class Copying {
  /** Each copy, by its original. */
  readonly copies = new Map<object, object>()
  private readonly substitute: Substitute | undefined

  constructor(substitute?: Substitute) {
    this.substitute = substitute
  }

  copy<Value>(value: Value): Value {
    const kind = kindOf(value)
    if (kind === undefined) return value
    const original = value as object
    const known = this.copies.get(original) ?? this.substitute?.(original)
    if (known !== undefined) return known as Value
    const copy =
      kind === 'bytes' ? copyBytes(original) : withItems(original, kind, this.copyItems(listItems(original, kind)))
    this.copies.set(original, copy)
    return copy as Value
  }

  /** Whether the copy of an object has been given other items. Changes inside those items do not count. */
  isMutated(original: object): boolean {
    const kind = kindOf(original)!
    const before = listItems(original, kind)
    const after = listItems(this.copies.get(original)!, kind)
    if (before.length !== after.length) return true
    return before.some((item, index) => !Object.is(this.copies.get(item as object) ?? item, after[index]))
  }

  private copyItems(items: unknown[]): unknown[] {
    for (let index = 0; index < items.length; index++) {
      if (typeof items[index] === 'object') items[index] = this.copy(items[index])
    }
    return items
  }
}
