import type { FindingRecord, SweepSummary } from '../../explore/result.ts'
import { divergenceSentence, isDiverged } from '../divergence.ts'
import { failsCheck, type Violation } from '../../checks/verdict.ts'
import { printable } from '../text/text.ts'
import { fenced, plainName } from './markdown.ts'
import { failureReport } from '../failure/failure.ts'
import { quoted } from '../text/quoted.ts'
import { sweepSummary } from '../summary.ts'
import { listWarnings } from '../known.ts'
import { failingPass, storyOf } from '../failure/story.ts'
import type { Style } from '../text/style.ts'
import { firstSeedText, plural } from '../text/words.ts'
import { propertyLabel, violationMarker } from '../text/violation-words.ts'
import { readableViolation } from '../failure/readable-story.ts'

/** GitHub shows ten annotations per level and step, and drops the rest. */
const MAX_ANNOTATIONS = 10

export interface Annotation {
  readonly level: 'error' | 'warning'
  readonly title: string
  readonly text: string
  readonly source?: SourceLine | undefined
}

/** The source location of an annotation. */
export interface SourceLine {
  readonly file: string
  readonly line?: number
}

/**
 * Creates GitHub Actions annotations: errors for failures and inconclusive sweeps, and warnings for problems such as
 * unreached `sometimes` properties. If a level has more than ten, the tenth counts those omitted.
 */
export function githubAnnotations(
  summaries: readonly SweepSummary[],
  sourceOf: (scenario: string) => SourceLine | undefined = () => undefined,
): readonly string[] {
  return commandsOf(
    summaries.flatMap((summary) =>
      annotationsOf(summary).map((annotation) => ({
        ...annotation,
        source: annotation.source ?? sourceOf(summary.scenario),
      })),
    ),
  )
}

export function findingAnnotation(check: string, finding: FindingRecord): Annotation {
  const { id, text, location } = finding
  return { level: failsCheck(finding) ? 'error' : 'warning', title: `${check}: ${id}`, text, source: location }
}

export function commandsOf(all: readonly Annotation[]): readonly string[] {
  return (['error', 'warning'] as const).flatMap((level) => {
    const own = all.filter((annotation) => annotation.level === level)
    if (own.length <= MAX_ANNOTATIONS) return own.map(command)
    const left = own.length - (MAX_ANNOTATIONS - 1)
    return [
      ...own.slice(0, MAX_ANNOTATIONS - 1).map(command),
      command({ level, title: 'petrel', text: `and ${left} more, see the summary of the job` }),
    ]
  })
}

function annotationsOf(summary: SweepSummary): readonly Annotation[] {
  const { scenario, failures, verdict, reason } = summary
  const readable = failures.map((failure) => ({ ...failure, violation: readableViolation(failure) }))
  const found = readable.map(({ violation, count, token, seed, firstSeed, strategy, finding }): Annotation =>
    finding
      ? findingAnnotation(scenario, finding)
      : {
          level: 'error',
          title: `${scenario}: ${propertyLabel(violation)}`,
          text:
            `${violationMarker(violation)}: ${violation.summary} (${count} of ${plural(failingPass(summary).runs, 'run')}, ${firstSeedText({ seed, firstSeed, strategy })}${eventWords(violation)})\n` +
            `npx petrel replay ${quoted(token)}`,
        },
  )
  const unknown: readonly Annotation[] =
    verdict === 'unknown'
      ? [{ level: 'error', title: `${scenario}: inconclusive`, text: reason ?? 'the checker ran out of budget' }]
      : []
  const diverged: readonly Annotation[] = isDiverged(summary)
    ? [{ level: 'error', title: `${scenario}: not deterministic`, text: divergenceSentence(summary) }]
    : []
  const warnings = listWarnings(summary).map((text): Annotation => ({ level: 'warning', title: scenario, text }))
  return [...diverged, ...found, ...unknown, ...warnings]
}

/** The event at which the violation was detected, if known. */
function eventWords({ atEvent }: Violation): string {
  return atEvent === undefined ? '' : `, event #${atEvent}`
}

function command({ level, title, text, source }: Annotation): string {
  const place =
    source === undefined
      ? []
      : [`file=${property(source.file)}`, ...(source.line === undefined ? [] : [`line=${source.line}`])]
  return `::${level} ${[...place, `title=${property(title)}`].join(',')}::${data(text)}`
}

function data(text: string): string {
  // The command is also part of a log that terminals show, so only its line breaks may stay, in their encoded form.
  const shown = text.replaceAll(/[^\r\n]+/g, (line) => printable(line, TEXT))
  return shown.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A')
}

function property(text: string): string {
  return data(text).replaceAll(':', '%3A').replaceAll(',', '%2C')
}

/** GitHub limits a step summary to 1 MiB. */
const MAX_BYTES = 1024 * 1024
const TEXT: Style = { colour: 0, unicode: true }

/**
 * A Markdown job summary: the sweeps, followed by as many failure reports as fit.
 *
 * @param usedBytes the size already written by this step. GitHub discards a summary that exceeds the limit.
 */
export function githubSummary(all: readonly SweepSummary[], usedBytes = 0): string {
  const summaries = all.map(withTokensForShells)
  const sections = [
    ...summaries.map((summary) => `### ${heading(summary)}\n\n${fenced(sweepSummary(summary, TEXT))}`),
    ...summaries.flatMap((summary) =>
      summary.failures.map((failure) =>
        fenced(
          failure.finding
            ? `${failure.finding.id}\n${failure.finding.text}`
            : failureReport(storyOf(failure, failingPass(summary)), TEXT),
        ),
      ),
    ),
  ]
  const left = (shown: number) => `\n${plural(sections.length - shown, 'more section')} left out.\n`
  const room = MAX_BYTES - usedBytes - utf8Length(left(0))
  if (room < 0) return ''
  const parts: string[] = []
  let size = 0
  for (const section of sections) {
    size += utf8Length(section) + 1
    if (size > room) return parts.join('\n') + left(parts.length)
    parts.push(section)
  }
  return parts.join('\n')
}

function withTokensForShells(summary: SweepSummary): SweepSummary {
  return { ...summary, failures: summary.failures.map((failure) => ({ ...failure, token: quoted(failure.token) })) }
}

const SIGNS = { ok: 'passed', violated: 'FAILED', unknown: 'inconclusive' } as const

function heading(summary: SweepSummary): string {
  const { scenario, verdict, runs } = summary
  const sign = isDiverged(summary) ? 'NOT DETERMINISTIC' : SIGNS[verdict]
  return `${plainName(scenario)}: ${sign} (${plural(runs, 'run')})`
}

function utf8Length(text: string): number {
  let length = 0
  for (const character of text) {
    const code = character.codePointAt(0) ?? 0
    length += code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4
  }
  return length
}
