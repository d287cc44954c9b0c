/**
 * Replays version 3 tokens, which identify each fault by its English description and derive random numbers from that
 * text. The strings in this file must therefore never change.
 */
import type { Choices } from '../../sim/machine/choices.ts'
import { type Candidate, drawDurationMs, faultProbability } from './candidates.ts'
import type { Step } from './step.ts'

const MAX_LABEL_LENGTH = 80
const WORDS: Readonly<Record<string, string>> = {
  lose: 'is lost',
  delay: 'is delayed',
  partition: 'meets a partition',
  slow: 'runs slowly',
  kill: 'is killed',
  'power-loss': 'loses power',
  deploy: 'is redeployed',
  pause: 'is paused',
  'disk-error': 'gets disk errors',
  'disk-full': 'runs out of disk space',
  'clock-forward': 'has its clock set forward',
  'clock-back': 'has its clock set back',
  sender: 'after sending',
  receiver: 'before receiving',
  handler: 'after receiving',
  file: 'while writing a file',
  sleep: 'while the test sleeps',
}

function sentenceOf({ id }: Candidate, { kind, node, message }: Step): string {
  const [fault = '', role] = id.split(':')
  if (message === undefined) return `${node.id} ${WORDS[fault]} ${WORDS[kind]}`
  const label = message.legacy?.label.slice(0, MAX_LABEL_LENGTH)
  const what = label === undefined ? 'data' : `${message.isResponse ? 'the response to ' : ''}${label}`
  const sender = message.flow.from.node.id
  if (role === undefined) return `${what} from ${sender} to ${node.id} ${WORDS[fault]}`
  return `${role === 'sender' ? sender : node.id} ${WORDS[fault]} ${WORDS[role]} ${what}`
}

export function chooseAsInVersion3(
  choices: Choices,
  step: Step,
  all: readonly Candidate[],
  weight: number,
  weightSoFar: number,
): readonly [Candidate, ms: number] | undefined {
  const candidates = all.filter(({ id }) => Object.hasOwn(WORDS, id.split(':')[0]!))
  const total = candidates.reduce((sum, candidate) => sum + candidate.weight, 0)
  let chosen: readonly [Candidate, number] | undefined
  // Every candidate is offered, because the scheduler numbers the occurrences of each sentence.
  for (const candidate of candidates) {
    const isOpen = chosen === undefined
    const ms = choices.choose('fault', sentenceOf(candidate, step), (random, ofRun) =>
      isOpen && random() < (faultProbability(weight, weightSoFar, ofRun) * candidate.weight) / total
        ? drawDurationMs(candidate.scalesMs, random)
        : 0,
    )
    if (ms !== 0) chosen ??= [candidate, ms]
  }
  return chosen
}
