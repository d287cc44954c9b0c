import { stripVTControlCharacters } from 'node:util'
import type { Trial } from './repair.ts'

export function trialText({ obstacles, notes, port, status }: Trial): string {
  const item = (text: string): string =>
    `  - ${stripVTControlCharacters(text)
      .replaceAll(/[^\P{Cc}\n]/gu, ' ')
      .replaceAll('\n', '\n    ')}`
  return [
    ...(obstacles.length === 0
      ? [`The service starts in simulation, and answers GET / on port ${port} with status ${status}.`]
      : ['The test cannot pass yet. Still in the way:', ...obstacles.map(item)]),
    ...(notes.size === 0 ? [] : ['Notes:', ...[...notes].map(item)]),
    '',
  ].join('\n')
}
