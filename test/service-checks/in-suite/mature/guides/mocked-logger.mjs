// A transfer with a mocked logger, metrics and feature flags. Bug: it has no transaction.
import { mock, test } from 'node:test'
import { BUG, query, refuse, route, start, transaction } from '../kit.mjs'

const logger = { info: mock.fn(), error: mock.fn() }
const countMetric = mock.fn()
const isEnabled = mock.fn(async () => true)
route('POST /transfers', async ({ body }) => {
  logger.info('transfer begins', body)
  if (!(await isEnabled('transfers'))) refuse(403)
  const move = async (run) => {
    await run('UPDATE accounts SET cents = cents - $1 WHERE id = 1', body.cents)
    await run('UPDATE accounts SET cents = cents + $1 WHERE id = 2', body.cents)
  }
  try {
    await (BUG ? move(query) : transaction(move))
  } catch (error) {
    logger.error(error)
    throw error
  }
  countMetric('transfers', 1)
  logger.info('transfer has ended')
})

const expect = await start(
  { accounts: 'id int PRIMARY KEY, cents int' },
  'INSERT INTO accounts VALUES (1, 900), (2, 0)',
)
test('moves money', () => expect(200, 'POST /transfers', { cents: 30 }))
