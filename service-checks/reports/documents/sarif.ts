/** Findings as SARIF 2.1.0, in the subset that GitHub's code scanning reads. */
import type { SourceLocation } from '../../../checks/verdict.ts'
import { OPERATION_CHECKS, type OperationCheck, type RecordedFinding } from '../../results/operation-results.ts'
import { hex } from '../../../sim/events/run-record.ts'
import { mixText } from '../../../sim/random/mix.ts'
import { ROLE_TITLES } from '../operations/lanes.ts'
import { type CheckRecord, placeOf } from './check-record.ts'
import { fenced } from '../../../reports/documents/markdown.ts'

const SCHEMA = 'https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json'

/** GitHub shows `title` as the name of an alert. */
const RULES: Readonly<Record<OperationCheck, { title: string; description: string; help: string }>> = {
  repeated: {
    title: 'Duplicate on retry',
    description: 'An operation takes effect more than once when it is retried.',
    help: 'Store or send an idempotency key that is the same in every attempt.',
  },
  lost: {
    title: 'Acknowledged write is lost',
    description: 'An operation succeeds, but its effect is missing or wrong.',
    help: 'Answer only after the commit. Record the remaining work in an outbox.',
  },
  race: {
    title: 'Race condition',
    description: 'Concurrent operations give a result that they cannot give one after the other.',
    help: 'Let the database decide, with an atomic or conditional update, a row lock or a unique constraint.',
  },
  order: {
    title: 'Result depends on order',
    description: 'Operations that may arrive in any order end differently in the two orders.',
    help: 'Store a version with the data, and skip an event that is older.',
  },
  'half done': {
    title: 'Partial write',
    description: 'An operation fails, but part of its effect remains.',
    help: 'Make the writes in one transaction. Reach other systems through an outbox.',
  },
  crash: {
    title: 'Uncaught error',
    description: 'A race or a fault ends a service with an uncaught error.',
    help: 'Handle the rejected promise or the error event.',
  },
  stuck: {
    title: 'No recovery after a fault',
    description: 'After a fault an operation hangs or keeps failing, or a transaction stays open.',
    help: 'Roll back and release connections and locks on every path, and give each call a timeout.',
  },
}

export function sarifDocument(checks: readonly CheckRecord[], version: string): object {
  const rules = OPERATION_CHECKS.map((check) => ({
    id: ruleIdOf(check),
    shortDescription: { text: RULES[check].title },
    fullDescription: { text: RULES[check].description },
    help: { text: RULES[check].help },
    defaultConfiguration: { level: 'error' },
    properties: { tags: ['correctness'], precision: 'high' },
  }))
  const notifications = checks.flatMap(({ name, problems }) =>
    problems.map((problem) => ({ level: 'error', message: messageOf(`${name}: ${problem}`) })),
  )
  const run = {
    tool: { driver: { name: 'Petrel', version, rules } },
    // Each check has run to its verdict. Code scanning may discard all results of a run that is marked as failed.
    invocations: [{ executionSuccessful: true, toolExecutionNotifications: notifications }],
    results: checks.flatMap((check) => check.findings.map((finding) => resultOf(check, finding))),
  }
  return { $schema: SCHEMA, version: '2.1.0', runs: [run] }
}

function ruleIdOf(check: OperationCheck): string {
  return check.replace(' ', '-')
}

/** In a message, braces are placeholders and brackets are links. */
function messageOf(text: string): { readonly text: string } {
  return { text: text.replaceAll(/[{}]/g, '$&$&').replaceAll(/[[\]]/g, '\\$&') }
}

function locationOf({ file, line, code = '', indent = '' }: SourceLocation): object {
  const uri = file.split('/').map(encodeURIComponent).join('/')
  const startColumn = indent.length + 1
  const region = { startLine: line, startColumn, endLine: line, endColumn: startColumn + code.length }
  return { physicalLocation: { artifactLocation: { uri, uriBaseId: '%SRCROOT%' }, region } }
}

/** Unlike the id of a crash, an entry of `known` has no line number, so an alert survives edits. */
function fingerprintsOf({ name, findings }: CheckRecord, finding: RecordedFinding): object {
  const keyOf = ({ check, known, id }: RecordedFinding): string => `${name}: ${check === 'crash' ? known[0] : id}`
  const key = keyOf(finding)
  const occurrence = findings.filter((other) => keyOf(other) === key).indexOf(finding) + 1
  // GitHub reads only the first of these.
  return {
    primaryLocationLineHash: `${hex(mixText(0, key))}${hex(mixText(1, key))}:${occurrence}`,
    'petrelFinding/v1': key,
  }
}

function resultOf(check: CheckRecord, finding: RecordedFinding): object {
  const { id, headline, text, cause, damage, remedies, pattern, isPossiblyHarmless } = finding
  const steps = (cause?.steps ?? []).flatMap(({ role, text: statement, source }) =>
    source === undefined
      ? []
      : { location: { ...locationOf(source), message: messageOf(`${ROLE_TITLES[role]}: ${statement}`) } },
  )
  return {
    ruleId: ruleIdOf(finding.check),
    ruleIndex: OPERATION_CHECKS.indexOf(finding.check),
    level: finding.severity ?? (isPossiblyHarmless ? 'warning' : 'error'),
    message: {
      ...messageOf([`${headline}${pattern === undefined ? '' : `: ${pattern}`}.`, ...finding.fixes].join('\n')),
      markdown: fenced(text).replaceAll(/[{}]/g, '$&$&'),
    },
    locations: [locationOf(placeOf(check, finding))],
    ...(steps.length > 0 && { codeFlows: [{ threadFlows: [{ locations: steps }] }] }),
    partialFingerprints: fingerprintsOf(check, finding),
    properties: { check: check.name, id, damage, remedies: remedies.map(({ kind }) => kind) },
  }
}
