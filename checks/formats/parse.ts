import { EdnHistoryParser } from './edn/history.ts'
import { HISTORY_TEXT_BEGINNING, historyTextEvent } from './edn/history-text.ts'
import { etcdEvent } from './etcd.ts'
import { JsonlParser } from './jsonl.ts'
import { LineHistoryParser } from './line-history.ts'
import type { HistoryParser, Recording } from './recording.ts'

export const HISTORY_FORMATS = ['jsonl', 'edn', 'text', 'etcd'] as const

export type HistoryFormat = (typeof HISTORY_FORMATS)[number]

/** Creates a streaming parser. To parse a complete string, use {@link parseRecording}. */
export function historyParser(format: HistoryFormat): HistoryParser {
  const parser = parserOf(format)
  // A CR at the end of a chunk may be the first half of a CRLF.
  let held = ''
  return {
    push: (chunk) => {
      const text = held + chunk
      held = text.endsWith('\r') ? '\r' : ''
      parser.push(withLineFeeds(held === '' ? text : text.slice(0, -1)))
    },
    end: () => (format === 'edn' || format === 'text' ? { ...parser.end(), completesArguments: true } : parser.end()),
  }
}

function withLineFeeds(text: string): string {
  return text.includes('\r') ? text.replace(/\r(?!\n)/g, '\n') : text
}

function parserOf(format: HistoryFormat): HistoryParser {
  if (format === 'edn') return new EdnHistoryParser()
  if (format === 'text') return new LineHistoryParser(historyTextEvent)
  return format === 'etcd' ? new LineHistoryParser(etcdEvent) : new JsonlParser()
}

/** Detects the format from the start of a history. Returns undefined if it is not recognised. */
export function detectFormat(beginning: string): HistoryFormat | undefined {
  const text = withLineFeeds(beginning)
    .replace(/^\uFEFF/, '')
    .trimStart()
  if (/^INFO\s/.test(text)) return 'etcd'
  if (/^(?:\[\s*)?\{\s*(?:"|\})/.test(text) || /^\[\s*\]\s*$/.test(text)) return 'jsonl'
  if (HISTORY_TEXT_BEGINNING.test(text)) return 'text'
  return /^(?:[;([#]|\{\s*:)/.test(text) ? 'edn' : undefined
}

/**
 * Parses a complete history. The format is detected by default.
 *
 * @throws FormatError with the line number.
 */
export function parseRecording(text: string, format = detectFormat(text) ?? 'jsonl'): Recording {
  const parser = historyParser(format)
  parser.push(text.replace(/^\uFEFF/, ''))
  return parser.end()
}
