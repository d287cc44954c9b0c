import type { RunCoverage } from '../explore/coverage.ts'
import { columnsOf, type Style } from './text/style.ts'
import { printable, wrap } from './text/text.ts'
import { count, plural } from './text/words.ts'

const MAX_ROWS = 6

/** What a script test exercised, without its warnings. */
export function coverageLines(summary: RunCoverage, style: Style): readonly string[] {
  const { tried, possible } = summary.faults
  const advice = tried < possible ? "; runs: 'all' tries the rest" : ''
  const links = new Map<string, string[]>()
  for (const { from, to, status, count: times } of summary.statuses)
    links.set(`${from} -> ${to}`, [...(links.get(`${from} -> ${to}`) ?? []), `${status} (${count(times)})`])
  const sections = {
    // A check of operations counts its trials in a note.
    tried:
      possible === 0 || 'operations' in summary
        ? []
        : [`${count(tried)} of ${plural(possible, 'single fault')}${advice}`],
    'no fault at': summary.untestedWrites.map(
      ({ step, source, isAfterWindow }) =>
        `${step}${source === undefined ? '' : ` (${source})`}${isAfterWindow ? ', after withFaults had ended' : ''}`,
    ),
    responses: [...links].map(([link, statuses]) => `${link}: ${statuses.join(', ')}`),
    exits: summary.exits.map(({ service, reason, count: times }) => `${service}: ${reason} (${count(times)})`),
    'not called': summary.neverCalled.length === 0 ? [] : [summary.neverCalled.join(', ')],
  }
  return [...sectionLines(sections, style), ...noteLines(summary, style)]
}

export function noteLines(summary: Pick<RunCoverage, 'known' | 'notes'>, style: Style): readonly string[] {
  const known = Object.entries(summary.known).flatMap(([entry, runs]) =>
    runs === 0 ? [] : `${entry} (${count(runs)})`,
  )
  return sectionLines({ known, note: summary.notes }, style)
}

export function sectionLines(sections: Readonly<Record<string, readonly string[]>>, style: Style): readonly string[] {
  return Object.entries(sections).flatMap(([label, rows]) => {
    const isLong = rows.length > MAX_ROWS + 1 && label !== 'note'
    return (isLong ? [...rows.slice(0, MAX_ROWS), `and ${rows.length - MAX_ROWS} more`] : rows).flatMap((row, index) =>
      wrap(printable(`  ${(index === 0 ? label : '').padEnd(12)}${row}`, style), columnsOf(style), 16),
    )
  })
}
