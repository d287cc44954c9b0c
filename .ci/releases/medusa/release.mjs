const run = './node_modules/.bin/medusa'

export const port = 4107
export const env = (DATABASE_URL) => ({
  DATABASE_URL,
  HOST: '127.0.0.1',
  PORT: String(port),
  NODE_ENV: 'production',
  MEDUSA_DISABLE_TELEMETRY: 'true',
})
export const migrate = { run, arguments: ['db:migrate'] }
export const server = { run, arguments: ['start'] }
// Medusa starts slowly. On a busy machine, the usual five minutes end before the first trial.
export const budget = '10m'

export async function script(client) {
  const admin = { email: 'admin@example.com', password: 'test-password' }
  const { token } = await client()('POST', '/auth/user/emailpass', admin)
  const call = client({ authorization: `Bearer ${token}` })
  const { region } = await call('POST', '/admin/regions', { name: 'Europe', currency_code: 'eur' })
  const { sales_channel: channel } = await call('POST', '/admin/sales-channels', { name: 'Shop' })
  const { draft_order: order } = await call('POST', '/admin/draft-orders', {
    email: 'customer@example.com',
    region_id: region.id,
    sales_channel_id: channel.id,
    items: [{ title: 'Shirt', quantity: 1, unit_price: 20 }],
  })
  const forOrder = { order_id: order.id }
  const { payment_collection: collection } = await call('POST', '/admin/payment-collections', {
    ...forOrder,
    amount: 20,
  })
  await call('POST', `/admin/payment-collections/${collection.id}/mark-as-paid`, forOrder)
  const { payments } = await call('GET', '/admin/payments')
  await call('POST', `/admin/payments/${payments[0].id}/refund`, { amount: 20 })
}

export const bugs = {
  'pull 16097, two full refunds': /^race: (POST \S+refund) \|\| \1/,
}
