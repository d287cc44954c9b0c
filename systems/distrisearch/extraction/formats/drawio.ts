import { inflateRawSync } from 'node:zlib'
import { Parser } from 'htmlparser2'
import { LARGEST_DOCUMENT_BYTES, Unreadable } from '../extracted-text.ts'
import { textOfValue } from './html.ts'

/** The names of the pages and the labels of the shapes of a draw.io diagram. */
export function textOfDrawio(xml: string): string {
  const texts: string[] = []
  let unpackedBytes = 0
  let packedPage = ''
  const read = (source: string): void =>
    new Parser(
      {
        onopentag(tag, { name = '', value = '', label = value, tooltip = '' }) {
          packedPage = ''
          texts.push(tag === 'diagram' ? name : textOfValue(label), tooltip)
        },
        ontext: (text) => void (packedPage += text),
        onclosetag(tag) {
          if (tag !== 'diagram' || packedPage.trim() === '') return
          const page = unpack(packedPage, LARGEST_DOCUMENT_BYTES - unpackedBytes)
          unpackedBytes += page.length
          read(decodeURIComponent(page.toString()))
        },
      },
      { xmlMode: true },
    ).end(source)
  read(xml)
  return texts.join('\n')
}

/** A page is either XML, or XML that was URL-encoded, deflated and written in Base64. */
function unpack(page: string, maxBytes: number): Buffer {
  try {
    return inflateRawSync(Buffer.from(page, 'base64'), { maxOutputLength: Math.max(1, maxBytes) })
  } catch (error) {
    throw (error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE' ? new Unreadable('too-large') : error
  }
}
