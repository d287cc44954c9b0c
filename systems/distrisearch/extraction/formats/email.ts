import PostalMime, { type Address } from 'postal-mime'
import type { ExtractedText } from '../extracted-text.ts'
import { textOfHtml } from './html.ts'

/** The headers, bodies and attachments of a MIME message, or of all messages in an mbox file. */
export async function textOfEmail(
  bytes: Buffer,
  textOfAttachment: (name: string, bytes: Buffer) => Promise<ExtractedText>,
): Promise<ExtractedText> {
  const source = bytes.toString('latin1').replace(/^(?:\xef\xbb\xbf)?\s*/, '')
  const messages = source.startsWith('From ') ? source.split(/^From .*\r?\n(?=[!-9;-~]+:)/m).filter(Boolean) : [source]
  const lines: (string | null | undefined)[] = []
  let isComplete = true
  for (const message of messages) {
    const {
      subject,
      from,
      to = [],
      cc = [],
      text,
      html = '',
      attachments,
    } = await PostalMime.parse(Buffer.from(message, 'latin1'))
    // Both bodies are read, because the plain one is often only a pointer to the other.
    lines.push(subject, ...[from ?? [], to, cc].flat().map(addressText), text, textOfHtml(html))
    for (const { filename, mimeType, content } of attachments) {
      lines.push(filename)
      if (/^(?:image|audio|video)\/|-signature$/.test(mimeType)) continue
      const name = mimeType === 'message/rfc822' ? 'message.eml' : (filename ?? '')
      const attached = await textOfAttachment(name, Buffer.from(content as ArrayBuffer))
      lines.push(attached.text)
      isComplete &&= attached.problem === undefined
    }
  }
  const text = lines.filter(Boolean).join('\n')
  if (!isComplete) return { text, problem: 'attachments' }
  return text.includes('\ufffd') ? { text, problem: 'encoding' } : { text }
}

function addressText({ name, address = '', group = [] }: Address): string {
  return [name, address, ...group.map(addressText)].join(' ')
}
