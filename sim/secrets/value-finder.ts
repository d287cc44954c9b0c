/** A shorter value also occurs by coincidence, so it counts only where something names it. */
export const MIN_FOUND_LENGTH = 6

export interface Found<Label> {
  readonly at: number
  readonly length: number
  readonly label: Label
}

/** Assertion messages shorten long strings, and leave at least this much of them. */
const SHORTENED = /^.{12,200}?(?=…|\.{3})/
const MAX_SHORTENED_LENGTH = 203

/** Finds any of many known values in a text, in one pass. */
export class ValueFinder<Label> {
  /** By their first characters, longest first. */
  private readonly values = new Map<string, (readonly [value: string, label: Label])[]>()

  /** The first label of a value stays. */
  add(value: string, label: Label): void {
    if (value.length < MIN_FOUND_LENGTH) return
    const start = value.slice(0, MIN_FOUND_LENGTH)
    const others = this.values.get(start) ?? []
    if (others.some(([other]) => other === value)) return
    others.push([value, label])
    this.values.set(
      start,
      others.sort(([a], [b]) => b.length - a.length),
    )
  }

  /** `includesShortened`: also find the beginning of a value before an ellipsis. */
  find(text: string, includesShortened = false): Found<Label>[] {
    const found: Found<Label>[] = []
    for (let at = 0; this.values.size > 0 && at <= text.length - MIN_FOUND_LENGTH; at++) {
      const candidates = this.values.get(text.slice(at, at + MIN_FOUND_LENGTH))
      if (candidates === undefined) continue
      const whole = candidates.find(([value]) => text.startsWith(value, at))
      const start = whole?.[0] ?? (includesShortened && SHORTENED.exec(text.slice(at, at + MAX_SHORTENED_LENGTH))?.[0])
      const match = whole ?? (start ? candidates.find(([value]) => value.startsWith(start)) : undefined)
      if (!start || match === undefined) continue
      found.push({ at, length: start.length, label: match[1] })
      at += start.length - 1
    }
    return found
  }
}

/** Replaces parts of a text. Of those that overlap, the first counts, and then the longest. */
export function replaceFound<Label>(
  text: string,
  found: readonly Found<Label>[],
  replacement: (label: Label, part: string) => string,
  plain: (part: string) => string = String,
): string {
  let result = ''
  let copied = 0
  for (const { at, length, label } of [...found].sort((a, b) => a.at - b.at || b.length - a.length)) {
    if (at < copied) continue
    result += plain(text.slice(copied, at)) + replacement(label, text.slice(at, at + length))
    copied = at + length
  }
  return result + plain(text.slice(copied))
}
