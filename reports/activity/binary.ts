import { plural } from '../text/words.ts'

const PREVIEW_HEX_BYTES = 16
const PREVIEW_TEXT_BYTES = 200
const DUMP_BYTES = 1024
const BYTES_PER_LINE = 8

/** Binary data on one line. `data` has a character for each byte, and its credentials are already masked. */
export function binaryPreview(data: string): string {
  const more = data.length > PREVIEW_HEX_BYTES ? ' ..' : ''
  return `${hexOf(data.slice(0, PREVIEW_HEX_BYTES))}${more} |${lettersOf(data.slice(0, PREVIEW_TEXT_BYTES))}|`
}

export function hexDump(data: string): string {
  const lines: string[] = []
  for (let at = 0; at < Math.min(data.length, DUMP_BYTES); at += BYTES_PER_LINE) {
    const part = data.slice(at, at + BYTES_PER_LINE)
    lines.push(`${at.toString(16).padStart(4, '0')}  ${hexOf(part).padEnd(3 * BYTES_PER_LINE)} ${lettersOf(part)}`)
  }
  return [...lines, ...(data.length > DUMP_BYTES ? [`(cut after ${plural(DUMP_BYTES, 'byte')})`] : [])].join('\n')
}

function hexOf(data: string): string {
  return Array.from(data, (letter) => letter.charCodeAt(0).toString(16).padStart(2, '0')).join(' ')
}

function lettersOf(data: string): string {
  return data.replaceAll(/[^ -~]/g, '.')
}
