void require('@strapi/strapi')
  .createStrapi()
  .load()
  .then(() => process.exit(0))
