// Bug: a voucher can be redeemed twice. The route first waits for two seconds, to slow down guessing.
// VARIANT=control does not wait. VARIANT=fixed locks the row.
import { test } from 'node:test'
import { serve, transaction, variant } from './kit.mjs'

const call = await serve(
  `CREATE TABLE vouchers (code text PRIMARY KEY, cents int, used boolean); INSERT INTO vouchers VALUES ('spring', 500, false);
   CREATE TABLE wallets (name text PRIMARY KEY, cents int); INSERT INTO wallets VALUES ('ann', 0)`,
  {
    'POST /redemptions': async ({ body }) => {
      if (variant !== 'control') await new Promise((resolve) => setTimeout(resolve, 2000))
      return await transaction(async (sql) => {
        const [voucher] = await sql(
          `SELECT * FROM vouchers WHERE code = $1 ${variant === 'fixed' ? 'FOR UPDATE' : ''}`,
          body.code,
        )
        if (voucher === undefined || voucher.used) return [403]
        await sql('UPDATE vouchers SET used = true WHERE code = $1', body.code)
        await sql('UPDATE wallets SET cents = cents + $1 WHERE name = $2', voucher.cents, body.name)
        return [204]
      })
    },
  },
)
test('redeems a voucher once', async () => {
  await call('POST /redemptions', 204, { name: 'ann', code: 'spring' })
  await call('POST /redemptions', 403, { name: 'ann', code: 'spring' })
})
