import { readFileSync } from 'node:fs'

export const CLIENTS = ['amqplib', 'rabbitmq-client']

/** What RabbitMQ 3.10.8 does in each case of apps/cases.mjs. */
export const OUTCOMES: unknown = JSON.parse(readFileSync(new URL('outcomes.json', import.meta.url), 'utf8'))

export function outcomesOf(lines: readonly string[]): unknown {
  return Object.fromEntries(lines.map((line) => JSON.parse(line)))
}
