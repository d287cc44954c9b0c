import { postgres } from 'petrel/testing'

const run = new URL('server.cjs', import.meta.url)
const ORDER = '{ ... on Order { state totalWithTax } ... on ErrorResult { errorCode } }'

/** Returns a function that sends mutations in one session. */
function session(api) {
  const headers = { 'content-type': 'application/json' }
  return async (mutation) => {
    const body = JSON.stringify({ query: `mutation { result: ${mutation} }` })
    const response = await fetch(`http://api:3000/${api}-api`, { method: 'POST', headers, body })
    const token = response.headers.get('vendure-auth-token')
    if (token) headers.authorization = `Bearer ${token}`
    return await response.json()
  }
}

// In a new database, the first product, variant and shipping method all have the id 1.
const add = (cart) => cart(`addItemToOrder(productVariantId: 1, quantity: 1) ${ORDER}`)
const checkout = (cart) => cart(`transitionOrderToState(state: "ArrangingPayment") ${ORDER}`)

async function newCart(name) {
  const cart = session('shop')
  await add(cart)
  await cart(
    `setCustomerForOrder(input: { emailAddress: "${name}@example.com", firstName: "", lastName: "" }) ${ORDER}`,
  )
  await cart(`setOrderShippingMethod(shippingMethodId: [1]) ${ORDER}`)
  return cart
}

export default {
  services: {
    db: postgres({ migrate: { run, arguments: ['migrate'] } }),
    // Restarts are slow, so the API is not killed. Its connections still fail.
    api: { run, ready: 3000, faults: false, env: { DATABASE_URL: 'postgres://postgres@db/postgres' } },
    bank: { run: new URL('bank.mjs', import.meta.url) },
  },
  async setup() {
    const admin = session('admin')
    const name = 'languageCode: en, name: "lamp"'
    await admin('login(username: "superadmin", password: "superadmin") { __typename }')
    await admin(`createProduct(input: { translations: [{ ${name}, slug: "lamp", description: "" }] }) { id }`)
    await admin(`createProductVariants(input: [
      { productId: 1, sku: "lamp", price: 1000, stockOnHand: 10, translations: [{ ${name} }] }
    ]) { id }`)
    const [open, payable] = [await newCart('open'), await newCart('payable')]
    await checkout(payable)
    return { open, payable }
  },
  operations: {
    add: ({ open }) => add(open),
    checkout: ({ open }) => checkout(open),
    pay: ({ payable }) => payable(`addPaymentToOrder(input: { method: "card", metadata: {} }) ${ORDER}`),
  },
  fakes: ['bank'],
  outcome: ({ body: { data, errors } }) => (!errors && (!data.result || data.result.errorCode) ? 'refused' : undefined),
}
