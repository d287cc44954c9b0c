/** Removes from the server's replies what differs between runs, or from the native engine. */
import { readRowDescription } from '../../../../sim/protocols/postgres-messages.ts'
import { HEAD_BYTES, noticeFields, noticeMessage, rowMessage, rowValues, typeOf } from './messages.ts'
import type { Names } from './names.ts'
import { originalPosition } from './rewrite.ts'
import type { Edit } from './statement.ts'
import { withoutSubstitutes } from './substitutes.ts'

const DAY_MS = 86_400_000

export function normalized(reply: Buffer, names: Names, edits: readonly Edit[]): Buffer {
  const type = typeOf(reply)
  const original = (text: string): string => names.original(withoutSubstitutes(text))
  if (type === 'T') for (const { tableOid } of readRowDescription(reply.subarray(HEAD_BYTES))) tableOid.fill(0)
  if (type === 'D' && reply.includes('petrel'))
    return rowMessage(
      rowValues(reply).map((value) => {
        // A value with a zero byte is in binary format, and may contain its own length.
        return value === null || value.includes(0) ? value : Buffer.from(original(value.toString('latin1')), 'latin1')
      }),
    )
  if (type !== 'E' && type !== 'N') return reply
  const fields = Object.entries(noticeFields(reply)).map(([letter, text]) => [
    letter,
    letter === 'P' ? String(originalPosition(Number(text), edits)) : original(text),
  ])
  return noticeMessage(type, Object.fromEntries(fields))
}

/** Notices SQL that reads the real clock in a way that is not rewritten, by today's date in a reply. */
export class ClockLeaks {
  private readonly today = new Date().toISOString().slice(0, 10)
  /** The date has another source, such as a fixture that was recorded today. */
  private isExplained = false

  sent(bytes: Buffer, wallUs: number): void {
    this.isExplained ||= bytes.includes(this.today) || Math.abs(wallUs / 1000 - Date.now()) < DAY_MS
  }

  isIn(reply: Buffer): boolean {
    return !this.isExplained && reply.includes(this.today)
  }
}
