import { Numbering } from '../timeline/data.ts'

/** Limits the total text, so that a browser can still open the page. */
const MAX_CHARACTERS = 100_000_000
const MAX_LENGTH_WHEN_FULL = 100

/** Interns strings, and replaces long ones once the size limit is reached. */
export class Texts {
  isFull = false
  private characters = 0
  private readonly numbering = new Numbering()

  get all(): readonly string[] {
    return this.numbering.names
  }

  of(text: string): number {
    const before = this.numbering.names.length
    if (this.isFull && text.length > MAX_LENGTH_WHEN_FULL) return this.numbering.of('(omitted from this report)')
    const number = this.numbering.of(text)
    if (number === before) this.characters += text.length
    if (this.characters > MAX_CHARACTERS) this.isFull = true
    return number
  }
}
