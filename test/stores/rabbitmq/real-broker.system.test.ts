import { join } from 'node:path'
import { expect, test } from 'vitest'
import { RABBITMQ_URL } from '../../conformance/broker/rabbitmq.ts'
import { execFileSync } from '../../support/child-process.ts'
import { CLIENTS, OUTCOMES, outcomesOf } from './conformance.ts'

test.skipIf(RABBITMQ_URL === '').each(CLIENTS)(
  'real RabbitMQ gives the client %s the outcomes expected of the simulated broker',
  (CLIENT) => {
    const env = { ...process.env, CLIENT, AMQP_URL: RABBITMQ_URL }
    const output = execFileSync(process.execPath, [join(import.meta.dirname, 'apps/cases.mjs')], {
      env,
      encoding: 'utf8',
    })
    expect(outcomesOf(output.trim().split('\n'))).toEqual(OUTCOMES)
  },
)
