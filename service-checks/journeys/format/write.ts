import type { StoredJourney } from './shared-tables.ts'
import { isRecord } from '../../../sim/machine/records.ts'

const MAX_COLUMNS = 120

/** Formats a journey for review: whatever fits on one line stays on one line. */
export function journeyText(journey: StoredJourney): string {
  return `${format(JSON.parse(JSON.stringify(journey)), '', 0)}\n`
}

function oneLine(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(oneLine).join(', ')}]`
  if (!isRecord(value)) return JSON.stringify(value)
  const fields = Object.entries(value).map(([key, item]) => `${JSON.stringify(key)}: ${oneLine(item)}`)
  return fields.length === 0 ? '{}' : `{ ${fields.join(', ')} }`
}

function format(value: unknown, indent: string, keyLength: number): string {
  const line = oneLine(value)
  const fits = indent !== '' && indent.length + keyLength + line.length < MAX_COLUMNS
  if (fits || typeof value !== 'object' || value === null) return line
  const inner = `${indent}  `
  const items = Object.entries(value).map(([name, item]) => {
    const key = Array.isArray(value) ? '' : `${JSON.stringify(name)}: `
    return inner + key + format(item, inner, key.length)
  })
  const [open, close] = Array.isArray(value) ? '[]' : '{}'
  return `${open}\n${items.join(',\n')}\n${indent}${close}`
}
