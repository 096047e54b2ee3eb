"""Evolution's data server as one device. It finds the collections from the bare URL, and then runs the step that the first argument names."""
import sys
import threading

import gi

for name, version in (('EDataServer', '1.2'), ('ECal', '2.0'), ('EBook', '1.2'), ('EBookContacts', '1.2'), ('ICalGLib', '3.0')):
    gi.require_version(name, version)
from gi.repository import EBook, EBookContacts, ECal, EDataServer, GLib, ICalGLib

SECONDS = 30
step, url, user, password, *arguments = sys.argv[1:]
server = GLib.Uri.parse(url, 0)
credentials = EDataServer.NamedParameters.new()
credentials.set('username', user)
credentials.set('password', password)


def source_of(extension, backend, address):
    source = EDataServer.Source.new(None, None)
    source.set_display_name(backend)
    source.set_parent('' if extension == 'Collection' else f'{backend}-stub')
    source.get_extension(extension).set_backend_name(backend)
    authentication = source.get_extension('Authentication')
    authentication.set_host(server.get_host())
    authentication.set_port(server.get_port())
    authentication.set_user(user)
    authentication.set_method('plain/password')
    source.get_extension('Security').set_secure(False)
    source.get_extension('WebDAV Backend').set_uri(GLib.Uri.parse(address, 0))
    return source


def answer(registry, source, *reason):
    threading.Thread(target=source.invoke_authenticate_sync, args=(credentials, None)).start()


def connect(calendar_name, book_name):
    discovery = EDataServer.webdav_discover_sources_sync(source_of('Collection', 'webdav', url), url, 0, credentials, None)
    found = discovery.out_discovered_sources
    for one in found:
        print('found', GLib.Uri.parse(one.href, 0).get_path())
    address = {one.href.rstrip('/').rsplit('/', 1)[1]: one.href for one in found}
    registry = EDataServer.SourceRegistry.new_sync(None)
    registry.connect('credentials-required', answer)
    sources = [source_of('Calendar', 'caldav', address[calendar_name]), source_of('Address Book', 'carddav', address[book_name])]
    registry.create_sources_sync(sources, None)

    # The registry tells of them a moment later, and only its own can be opened.
    while not all(registry.ref_source(source.get_uid()) for source in sources):
        GLib.usleep(50_000)
    sources = [registry.ref_source(source.get_uid()) for source in sources]
    calendar = ECal.Client.connect_sync(sources[0], ECal.ClientSourceType.EVENTS, SECONDS, None)
    contacts = EBook.BookClient.connect_sync(sources[1], SECONDS, None)
    calendar.refresh_sync(None)
    contacts.refresh_sync(None)
    return calendar, contacts, discovery.out_calendar_user_addresses


def wait_for(calendar, text):
    deadline = GLib.get_monotonic_time() + 3 * SECONDS * 1_000_000
    while GLib.get_monotonic_time() < deadline:
        calendar.refresh_sync(None)
        GLib.usleep(200_000)
        for event in calendar.get_object_list_sync('#t', None).out_icalcomps:
            if text in event.as_ical_string().replace('\r\n ', ''):
                print('saw', text)
                return event
    raise TimeoutError(f'No event contains {text}.')


def organize(guest):
    """Invites a guest from the discovered address, moves the event once the guest has accepted, and deletes it once the guest has answered again."""
    calendar, _, (own, *_) = connect('calendar', 'contacts')
    calendar.create_object_sync(ICalGLib.Component.new_from_string(
        'BEGIN:VEVENT\r\nUID:meeting\r\nDTSTAMP:20260101T000000Z\r\nDTSTART:20360105T090000Z\r\nDURATION:PT1H\r\nSUMMARY:Planning\r\n'
        f'ORGANIZER:mailto:{own}\r\nATTENDEE;PARTSTAT=NEEDS-ACTION;RSVP=TRUE:mailto:{guest}\r\nEND:VEVENT\r\n'), 0, None)
    event = wait_for(calendar, 'PARTSTAT=ACCEPTED')
    event.set_dtstart(ICalGLib.Time.new_from_string('20360106T090000Z'))
    calendar.modify_object_sync(event, ECal.ObjModType.ALL, 0, None)
    wait_for(calendar, 'PARTSTAT=TENTATIVE')
    calendar.remove_object_sync('meeting', None, ECal.ObjModType.ALL, 0, None)


def attend():
    """Accepts an invitation, answers its new time with maybe, and waits for its cancellation."""
    calendar, _, _ = connect('calendar', 'contacts')
    for start, status in (('20360105', ICalGLib.ParameterPartstat.ACCEPTED), ('20360106', ICalGLib.ParameterPartstat.TENTATIVE)):
        event = wait_for(calendar, f'DTSTART:{start}')
        event.get_first_property(ICalGLib.PropertyKind.ATTENDEE_PROPERTY).set_parameter(ICalGLib.Parameter.new_partstat(status))
        calendar.modify_object_sync(event, ECal.ObjModType.ALL, 0, None)
    wait_for(calendar, 'STATUS:CANCELLED')


def synchronise(calendar_name, book_name):
    """Reads what is there, and stores an event and a contact."""
    calendar, contacts, _ = connect(calendar_name, book_name)

    # A refresh is done once the server has answered, and what it brought is there a moment later.
    deadline = GLib.get_monotonic_time() + SECONDS * 1_000_000
    events, people = [], []
    while (not events or not people) and GLib.get_monotonic_time() < deadline:
        events = calendar.get_object_list_sync('#t', None).out_icalcomps
        people = contacts.get_contacts_sync('(contains "x-evolution-any-field" "")', None).out_contacts
        GLib.usleep(50_000)
    calendar.generate_instances_sync(
        1767225600, 1769904000, None, lambda event, start, end, *rest: print('instance', start.as_ical_string(), event.get_summary()) or True)
    for person in people:
        photo = person.get_property('photo')
        print('contact', person.get_property('full-name'), 'with a photo' if photo else 'without a photo')

    calendar.create_object_sync(ICalGLib.Component.new_from_string(
        'BEGIN:VEVENT\r\nUID:own\r\nDTSTAMP:20260101T000000Z\r\nDTSTART:20260105T090000Z\r\nRRULE:FREQ=DAILY;COUNT=5\r\nEXDATE:20260107T090000Z\r\nSUMMARY:Grüße\r\nEND:VEVENT\r\n'), 0, None)
    contacts.add_contact_sync(EBookContacts.Contact.new_from_vcard(
        'BEGIN:VCARD\r\nVERSION:3.0\r\nUID:own\r\nFN:Zöe\r\nN:;Zöe;;;\r\nPHOTO;ENCODING=b;TYPE=PNG:iVBORw0KGgo=\r\nEND:VCARD\r\n'), 0, None)


def run():
    global code
    try:
        {'synchronise': synchronise, 'organize': organize, 'attend': attend}[step](*arguments)
        code = 0
    finally:
        GLib.idle_add(loop.quit)


code = 1
loop = GLib.MainLoop()
threading.Thread(target=run, daemon=True).start()
loop.run()
sys.exit(code)
