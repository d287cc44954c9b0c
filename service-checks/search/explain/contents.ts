/** Looks in a log entry or a mail for something that anybody may need. A guess here can only make a warning an error. */
import { listArguments } from '../data/arguments.ts'
import { serviceOf } from '../data/paths.ts'
import type { TrialResult } from '../data/trial.ts'
import { forEachLeaf, isTree } from '../data/values.ts'
import { numberIn } from '../judge/comparer.ts'
import type { SerialRuns } from '../judge/serial-runs.ts'
import { amountsIn, isReferredTo, mirrorsAChange } from '../learn/main-effect.ts'

export const REFERENCE_COLUMN = /(?:^|_)(?:id|by)$|^id_|[a-z](?:Id|ID|By)$/
/** What a code or a link from before the request looks like. Twin runs reveal only the values that it generates. */
const CODE_OR_LINK = /\d{4}|\b(?=\w*\d)\w{6}|\b[A-Z]{5}|\w{20}|https?:\/\/[^\s/]+\/\S/
const MARKUP_DATE_OR_ADDRESS = /<style[^]*?<\/style>|<(?!a\s)[^<>]*>|\b\d{4}-\d\d-\d\d\b|[\w.+-]{1,64}@[\w.-]+/g

export function leavesOf(value: unknown): readonly string[] {
  const leaves: string[] = []
  forEachLeaf(value, '', (leaf) => leaves.push(String(leaf)))
  return leaves
}

/** Whether the rows that a single call adds hold no amount, nothing that it hands out, and nothing that only they store. */
export function isPlainLogEntry(serial: SerialRuns, single: TrialResult, table: string): boolean {
  const { changes, requests, calls } = single
  if (isReferredTo(serial, serial.comparer, single, table)) return false
  const others = Object.entries(changes.tables).filter(([name]) => name !== table)
  const isCall = ([name]: (typeof others)[number]): boolean => serial.spec.fakes.includes(serviceOf(name))
  const storedElsewhere = new Set([...changes.oldValues, ...leavesOf(others.filter((one) => !isCall(one)))])
  const handedOut = JSON.stringify([calls[0]!.body, others.filter(isCall)])
  const inPath = new Set(requests.flatMap((request) => request.arguments.path))
  const inBody = new Set(requests.flatMap((request) => listArguments(request.arguments.body)).map(({ value }) => value))

  const isNeeded = ([column, value]: [string, unknown]): boolean => {
    const number = numberIn(JSON.stringify(value))
    if (Number.isNaN(number)) return typeof value === 'string' && inBody.has(value) && !storedElsewhere.has(value)
    const isReference = REFERENCE_COLUMN.test(column) || inPath.has(String(value))
    return number !== 0 && number !== 1 && !isReference
  }
  return serial.comparer.maskedRows(changes, table).every(({ value, names }) => {
    const issuesSecret = names.some(
      ({ name, isRandom }) => isRandom && handedOut.includes(name) && !storedElsewhere.has(name),
    )
    return !issuesSecret && !Object.entries(value as object).some(isNeeded)
  })
}

/** Whether the new rows hold, at any depth, a number from the request or one by which it changes other data. */
export function repeatsAmount(serial: SerialRuns, single: TrialResult, table: string): boolean {
  const amounts = amountsIn(serial.comparer, single.changes, table)
  const sent = single.requests.flatMap((request) => listArguments(request.arguments.body))
  const isSent = sent.some(({ value }) => amounts.includes(Math.abs(Number(value))))
  return isSent || mirrorsAChange({ idle: serial.of()[0]! }, serial.comparer, single, table)
}

/** Whether a call or a mail has a generated value other than the id from a counter. */
export function carriesGeneratedValue({ comparer }: SerialRuns, { changes }: TrialResult, table: string): boolean {
  const names = comparer.maskedRows(changes, table).flatMap((row) => row.names)
  return names.some(({ name, isRandom }) => isRandom || !/^\d+$/.test(name))
}

/** Whether a single call sends only mails without a code, a link or an attachment, over SMTP or to a provider's API. */
export function isPlainNotice(serial: SerialRuns, single: TrialResult, table: string): boolean {
  if (!serial.spec.fakes.includes(serviceOf(table)) || carriesGeneratedValue(serial, single, table)) return false
  return serial.comparer.maskedRows(single.changes, table).every(({ value }) => {
    const { body: mail = value } = value as { readonly body?: unknown }
    const fields = isTree(mail) ? Object.keys(mail).map((name) => name.toLowerCase()) : []
    const isMail = fields.includes('subject') && (fields.includes('to') || fields.includes('from'))
    const hasCode = leavesOf(mail).some((text) => CODE_OR_LINK.test(text.replaceAll(MARKUP_DATE_OR_ADDRESS, ' ')))
    return isMail && !hasCode && !fields.includes('attachments')
  })
}
