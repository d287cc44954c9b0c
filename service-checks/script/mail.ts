import { createHash } from 'node:crypto'
import PostalMime from 'postal-mime'
import type { Envelope } from '../../sim/protocols/smtp.ts'
import type { ReceivedMail } from './types.ts'

/** Short enough for a report, and long enough for the contents of one test. */
const DIGEST_LENGTH = 12

/** Undoes the transfer encodings, whose line breaks and boundaries would make equal mails look different. */
export async function readMail({ sender, recipients, content }: Envelope): Promise<ReceivedMail> {
  const { subject = '', text, html, headers, attachments } = await PostalMime.parse(content)
  return {
    from: sender,
    to: [...recipients],
    subject,
    text,
    html,
    headers: Object.fromEntries(headers.map(({ key, value }) => [key, value])),
    attachments: attachments.map(({ filename, mimeType, content: data }) => ({
      filename: filename ?? undefined,
      contentType: mimeType,
      content: typeof data === 'string' ? Buffer.from(data) : Buffer.from(new Uint8Array(data)),
    })),
  }
}

/** Stands for bytes that are too many, or no text, in a row. */
export function digestOf(bytes: Uint8Array): string {
  return `#${createHash('sha256').update(bytes).digest('hex').slice(0, DIGEST_LENGTH)}`
}
