import { getDocumentProxy } from 'unpdf'
import { createRequire } from 'node:module'
import { dirname } from 'node:path'
import { Unreadable, MAX_TEXT_BYTES } from '../extracted-text.ts'

/** Adobe's character maps, which most CJK fonts need and unpdf lacks. The build copies them here. */
const CMAPS = `${dirname(createRequire(import.meta.url).resolve('petrel/package.json'))}/dist/vendor/cmaps/`

type Document = Awaited<ReturnType<typeof getDocumentProxy>>

/** Extracts text page by page, stopping once it exceeds the size limit. */
export async function textOfPdf(bytes: Uint8Array): Promise<string> {
  const document = await opened(bytes)
  let text = ''
  for (let page = 1; page <= document.numPages && text.length <= 2 * MAX_TEXT_BYTES; page++) {
    const { items } = await (await document.getPage(page)).getTextContent()
    for (const item of items) if ('str' in item) text += item.hasEOL ? `${item.str}\n` : item.str
    text += '\n'
  }
  if (text.trim() === '') throw new Unreadable('no-text')
  return joined(text)
}

async function opened(bytes: Uint8Array): Promise<Document> {
  try {
    return await getDocumentProxy(bytes, { verbosity: 0, cMapUrl: CMAPS, cMapPacked: true })
  } catch (error) {
    const isLocked = error instanceof Error && error.name === 'PasswordException'
    throw isLocked ? new Unreadable('encrypted') : error
  }
}

/** A hyphen at the end of a line becomes a soft hyphen, which the index reads both as one word and as two. */
function joined(text: string): string {
  return text.replaceAll(/(?<=\p{L})[-\u00ad\u2010] ?\n(?=\p{L})/gu, '\u00ad')
}
