const config = Object.fromEntries(
  ['find', 'findOne', 'create', 'update', 'delete'].map((name) => [name, { auth: false }]),
)
module.exports = require('@strapi/strapi').factories.createCoreRouter('api::note.note', { config })
