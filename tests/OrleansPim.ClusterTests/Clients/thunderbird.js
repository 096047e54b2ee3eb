// What a person does in Thunderbird, by the same code that its windows call. Runs in its main window, which keeps the account between two calls.
const { MailServices } = ChromeUtils.importESModule("resource:///modules/MailServices.sys.mjs");
const { CardDAVUtils } = ChromeUtils.importESModule("resource:///modules/CardDAVUtils.sys.mjs");
const { VCardUtils } = ChromeUtils.importESModule("resource:///modules/VCardUtils.sys.mjs");
const { cal } = ChromeUtils.importESModule("resource:///modules/calendar/calUtils.sys.mjs");
const { CalEvent } = ChromeUtils.importESModule("resource:///modules/CalEvent.sys.mjs");

const cardOf = name => window.pimBook.childCards.find(card => card.displayName == name);

// The remote control switches it off.
Services.prefs.setBoolPref("signon.rememberSignons", true);

// One request at a time: a second one that is asked for the password within a minute makes Thunderbird believe that it is wrong.
const load = async begin => {
  const loaded = new Promise(resolve => {
    const observer = {
      QueryInterface: ChromeUtils.generateQI(["calIObserver"]),
      onLoad() { window.pimCalendar.removeObserver(observer); resolve(); },
      onStartBatch() {}, onEndBatch() {}, onAddItem() {}, onModifyItem() {}, onDeleteItem() {}, onError() {}, onPropertyChanged() {}, onPropertyDeleting() {},
    };
    begin();
    window.pimCalendar.addObserver(observer);
  });
  await loaded;
};

const steps = {
  async addAddressBook(address, user, password) {
    const found = await CardDAVUtils.detectAddressBooks(user, password, address, false, true);
    const synced = new Promise(resolve => {
      const observer = { observe() { Services.obs.removeObserver(observer, "addrbook-directory-synced"); resolve(); } };
      Services.obs.addObserver(observer, "addrbook-directory-synced");
    });
    window.pimBook = found[0].create();
    await synced;
    return found.map(book => new URL(book.url).pathname);
  },

  async contacts() {
    await window.pimBook.syncWithServer();
    return window.pimBook.childCards.map(card => card.displayName).sort();
  },

  // A new card gets its address some time after its upload. Until then, Thunderbird deletes it without telling the server.
  async contactsWithoutAddress() {
    const cards = window.pimBook.childCards.filter(card => !card.getProperty("_href", ""));
    return cards.map(card => card.displayName);
  },

  async addContact(text) {
    window.pimBook.addCard(VCardUtils.vCardToAbCard(text));
  },

  async renameContact(from, to) {
    const card = cardOf(from);
    card.vCardProperties.getFirstEntry("fn").value = to;
    window.pimBook.modifyCard(card);
  },

  async deleteContact(name) {
    window.pimBook.deleteCards([cardOf(name)]);
  },

  async addCalendar(address, user, password, name = "calendar") {
    const found = await cal.provider.caldav.detectCalendars(user, password, address, true);
    const calendar = found.find(one => one.uri.spec.endsWith(`/${name}/`));
    calendar.setProperty("username", user);
    calendar.setProperty("cache.enabled", true);
    await load(() => {
      cal.manager.registerCalendar(calendar);
      window.pimCalendar = cal.manager.getCalendars().find(one => one.uri.spec == calendar.uri.spec);
    });
    return found.map(one => one.uri.pathQueryRef).sort();
  },

  async isReadOnly() {
    return [`${window.pimCalendar.readOnly}`];
  },

  async events(start, end) {
    await load(() => window.pimCalendar.refresh());
    const filter = Ci.calICalendar.ITEM_FILTER_ALL_ITEMS | Ci.calICalendar.ITEM_FILTER_CLASS_OCCURRENCES;
    const events = await window.pimCalendar.getItemsAsArray(filter, 0, cal.createDateTime(start), cal.createDateTime(end));
    return events.map(event => `${event.startDate.getInTimezone(cal.dtz.UTC).icalString} ${event.title}`).sort();
  },

  async addEvent(text) {
    await window.pimCalendar.addItem(new CalEvent(text));
  },

  async deleteEvent(title) {
    const events = await window.pimCalendar.getItemsAsArray(Ci.calICalendar.ITEM_FILTER_ALL_ITEMS, 0, null, null);
    await window.pimCalendar.deleteItem(events.find(event => event.title == title));
  },
};
