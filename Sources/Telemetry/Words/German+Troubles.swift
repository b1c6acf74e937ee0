extension Language {
    /// The sentences of system alarms, as a language model has translated them. The first that fits is used.
    static let germanTroubles: KeyValuePairs<String, String> = [
        "Node {} accepts no readings: {}": "Knoten {} nimmt keine Messwerte an: {}",
        "The store has gone back to an earlier state, as after a failover or a restored backup":
            "Die Datenbank ist auf einen früheren Stand zurückgefallen, etwa nach einem Failover oder einer Wiederherstellung",
        "Notes, strikes and seen marks on alarms may be gone if they were made between {} and {}: check them and enter them again":
            "Notizen, Streichungen und Gesehen-Vermerke an Alarmen können fehlen, wenn sie zwischen {} und {} entstanden sind: Prüfen Sie sie und geben Sie sie erneut ein",
        "the time of that state": "dem Zeitpunkt jenes Standes",
        "The nodes repeat settings and deletions and store the readings in their logs again; a stopped node does so when it starts":
            "Die Knoten wiederholen Einstellungen und Löschungen und speichern die Messwerte ihrer Protokolle erneut; ein gestoppter Knoten tut das beim Start",
        "The store has lost {} readings of that span which no log holds":
            "Die Datenbank hat {} Messwerte aus dieser Zeit verloren, die kein Protokoll mehr enthält",
        "The audit lists the repeated deletions": "Das Audit nennt die wiederholten Löschungen",
        "If you have sent or imported readings in place of the deleted ones, send them once more":
            "Falls Sie anstelle der gelöschten Messwerte welche gesendet oder importiert haben, senden Sie diese noch einmal",
        "Import them again if their source still has them":
            "Importieren Sie sie erneut, falls ihre Quelle sie noch hat",
        "Node {} uses a copy of the store of node {}, so each would hold a part of the history":
            "Knoten {} nutzt eine Kopie der Datenbank von Knoten {}, sodass jede nur einen Teil des Verlaufs enthielte",
        "It shows no history, and its readings wait on its disk":
            "Er zeigt keinen Verlauf, und seine Messwerte warten auf seinem Datenträger",
        "Restart it with the same --store as the others; several machines need PostgreSQL":
            "Starten Sie ihn mit demselben --store wie die anderen neu; mehrere Rechner brauchen PostgreSQL",
        "If node {} is gone for good, a restart is enough": "Ist Knoten {} für immer fort, genügt ein Neustart",
        "If a failover has left two primaries, stop the old one, and the node goes on by itself":
            "Laufen nach einem Failover zwei Primärserver, stoppen Sie den alten; der Knoten macht dann von selbst weiter",
        "Otherwise give all nodes the same --store": "Geben Sie andernfalls allen Knoten denselben --store",
        "Node {} has got its limits neither from the store nor from a peer, so it watches none":
            "Knoten {} hat seine Grenzwerte weder von der Datenbank noch von einem anderen Knoten erhalten und überwacht daher keine",
        "Node {} does not keep up with judging its readings, so alarms come late":
            "Knoten {} kommt mit dem Prüfen seiner Messwerte nicht nach, daher kommen Alarme verspätet",
        "Check the load and the memory of its machine, and restart the node if this lasts":
            "Prüfen Sie Last und Arbeitsspeicher seines Rechners, und starten Sie den Knoten neu, wenn es so bleibt",
        "Node {} has late readings to derive from, and can note that neither on its disk nor in the store":
            "Knoten {} muss aus verspäteten Messwerten noch Werte ableiten und kann das weder auf seinem Datenträger noch in der Datenbank vermerken",
        "If it stops before one of them works again, derived values since {} may stay missing or wrong":
            "Stoppt er, bevor eines von beiden wieder arbeitet, können abgeleitete Werte seit {} fehlen oder falsch bleiben",
        "It concerns {}": "Es betrifft {}",
        "Start the store": "Starten Sie die Datenbank",
        "The store is damaged: {}": "Die Datenbank ist beschädigt: {}",
        "The ingest log of node {} is full, so it refuses readings":
            "Das Eingangsprotokoll von Knoten {} ist voll, daher lehnt er Messwerte ab",
        "Readings wait on the nodes' disks, and limits are still judged":
            "Messwerte warten auf den Datenträgern der Knoten, und Grenzwerte werden weiter geprüft",
        "The disk of the database server is full": "Der Datenträger des Datenbankservers ist voll",
        "Make room there": "Schaffen Sie dort Platz",
        "The store does not answer": "Die Datenbank antwortet nicht",
        "The cause: {}": "Die Ursache: {}",
        "it takes no readings; look at the database server and its disk":
            "Sie nimmt keine Messwerte an; prüfen Sie den Datenbankserver und seinen Datenträger",
        "Node {} refuses readings, because --copies is 2 and no other node keeps the second copy":
            "Knoten {} lehnt Messwerte ab, weil --copies 2 ist und kein anderer Knoten die zweite Kopie hält",
        "No other node keeps a copy of what node {} accepts, so readings are lost if its disk fails":
            "Kein anderer Knoten hält eine Kopie dessen, was Knoten {} annimmt; fällt sein Datenträger aus, gehen Messwerte verloren",
        "Check that another node runs, has room on its disk, and can be reached by TCP on its gossip port":
            "Prüfen Sie, dass ein anderer Knoten läuft, Platz auf seinem Datenträger hat und per TCP am Gossip-Port erreichbar ist",
        "Accepted readings are lost, at least {}: neither the store nor a running node has them":
            "Angenommene Messwerte sind verloren, mindestens {}: Weder die Datenbank noch ein laufender Knoten hat sie",
        "If a stopped node's data folder still exists, start that node or run 'starling drain' on it":
            "Gibt es den Datenordner eines gestoppten Knotens noch, starten Sie diesen Knoten oder führen Sie 'starling drain' darauf aus",
        "Otherwise run 'starling prune approve' to end this alarm":
            "Andernfalls führen Sie 'starling prune approve' aus, um diesen Alarm zu beenden",
        "The copy of the readings of node {} is damaged on node {}, so some are lost unless that node returns with its data folder":
            "Die Kopie der Messwerte von Knoten {} ist auf Knoten {} beschädigt; einige sind verloren, wenn jener Knoten nicht mit seinem Datenordner zurückkehrt",
        "Node {} cannot open its copy of a peer's readings in {}":
            "Knoten {} kann seine Kopie der Messwerte eines anderen Knotens in {} nicht öffnen",
        "Check the disk, and remove that folder if the System page shows no orphaned readings":
            "Prüfen Sie den Datenträger, und löschen Sie diesen Ordner, wenn die Seite „System“ keine verwaisten Messwerte zeigt",
        "Values of the Sparkplug edge node {} are not stored, because its birth was missed":
            "Werte des Sparkplug-Edge-Nodes {} werden nicht gespeichert, weil seine Anmeldung (Birth) verpasst wurde",
        "The Sparkplug edge node {} has confirmed no value for six hours, so a lost change would go unnoticed":
            "Der Sparkplug-Edge-Node {} hat seit sechs Stunden keinen Wert bestätigt, daher bliebe eine verlorene Änderung unbemerkt",
        "Let it send a counter, or add sparkplug-rebirth to the broker's topics":
            "Lassen Sie ihn einen Zähler senden, oder ergänzen Sie sparkplug-rebirth in den Topics des Brokers",
        "Outdated Sparkplug values stay in the history, because too many were struck out":
            "Veraltete Sparkplug-Werte bleiben im Verlauf, weil zu viele gestrichen wurden",
        "Check the connections and clocks of the edge nodes": "Prüfen Sie die Verbindungen und Uhren der Edge-Nodes",
        "Add sparkplug-rebirth to the broker's topics, or restart that edge node":
            "Ergänzen Sie sparkplug-rebirth in den Topics des Brokers, oder starten Sie diesen Edge-Node neu",
        "The Modbus link {} is not read, so its devices are not watched":
            "Die Modbus-Verbindung {} wird nicht gelesen, daher werden ihre Geräte nicht überwacht",
        "The Modbus device {} has never given a value": "Das Modbus-Gerät {} hat noch nie einen Wert geliefert",
        "Some values of the Modbus device {} are not read": "Einige Werte des Modbus-Geräts {} werden nicht gelesen",
        "Node {} cannot use a register map of the Set-up page":
            "Knoten {} kann eine Registerliste der Seite „Einrichtung“ nicht verwenden",
        "Node {} is down": "Knoten {} ist ausgefallen",
        "The others have taken over, but devices that send only to it cannot deliver":
            "Die anderen haben übernommen, aber Geräte, die nur an ihn senden, können nichts abliefern",
        "Start it again; if it is gone for good, run 'starling prune approve' and mark this alarm as seen":
            "Starten Sie ihn wieder; ist er für immer fort, führen Sie 'starling prune approve' aus und markieren Sie diesen Alarm als gesehen",
        "Node {} does not answer node {}, so readings of its devices are stored without a verdict":
            "Knoten {} antwortet Knoten {} nicht, daher werden Messwerte seiner Geräte ungeprüft gespeichert",
        "Check that it is not overloaded, and that its gossip port is open for TCP too":
            "Prüfen Sie, dass er nicht überlastet und sein Gossip-Port auch für TCP offen ist",
        "The node at {} has another cluster key than node {}, so they do not work together":
            "Der Knoten unter {} hat einen anderen Cluster-Schlüssel als Knoten {}, daher arbeiten sie nicht zusammen",
        "Give all nodes the same --cluster-key": "Geben Sie allen Knoten denselben --cluster-key",
        "Node {} gets more readings than it can compare with their peers":
            "Knoten {} erhält mehr Messwerte, als er mit ihren Gruppen vergleichen kann",
        "Add a node": "Fügen Sie einen Knoten hinzu",
        "Node {} does not compare its groups of peers, so a weak member may go unnoticed":
            "Knoten {} vergleicht seine Gruppen nicht, daher kann ein schwaches Mitglied unbemerkt bleiben",
        "Restart it": "Starten Sie ihn neu",
        "Because of --delete-after, devices that have been silent since {} will be deleted with their history within a day":
            "Wegen --delete-after werden Geräte, die seit {} stumm sind, binnen eines Tages mit ihrem Verlauf gelöscht",
        "To keep one, run 'starling prune refuse --device ID'":
            "Um eines zu behalten, führen Sie 'starling prune refuse --device ID' aus",
        "They are {}": "Es sind {}",
        "The receiver {} takes no messages, so it hears of no alarm":
            "Der Empfänger {} nimmt keine Nachrichten an und erfährt daher von keinem Alarm",
        "Check its address with 'starling receivers test'": "Prüfen Sie seine Adresse mit 'starling receivers test'",
        "The daily quota of messages is running out for {}": "Das Tageskontingent an Nachrichten geht zur Neige für {}",
        "New high alarms still go there, but reminders and other messages may wait until midnight UTC":
            "Neue dringende Alarme gehen weiter dorthin, aber Erinnerungen und andere Nachrichten warten womöglich bis Mitternacht UTC",
        "Watch the dashboard until then, or raise the quota":
            "Behalten Sie bis dahin die Übersicht im Blick, oder erhöhen Sie das Kontingent",
        "The receiver {} does not get its alarms: {}": "Der Empfänger {} erhält seine Alarme nicht: {}",
        "The flock has reached its limit of {} series, so new devices and metrics are refused":
            "Der Verbund hat seine Grenze von {} Messreihen erreicht, daher werden neue Geräte und Messgrößen abgelehnt",
        "The System page lists them": "Die Seite „System“ listet sie auf",
        "Delete unused devices, or raise --series-max": "Löschen Sie ungenutzte Geräte oder erhöhen Sie --series-max",
        "The MQTT broker is not read, so its devices are not watched: {}":
            "Der MQTT-Broker wird nicht gelesen, daher werden seine Geräte nicht überwacht: {}",
        "No readings come from the MQTT broker {}, so its devices are not watched":
            "Vom MQTT-Broker {} kommen keine Messwerte, daher werden seine Geräte nicht überwacht",
        "Check that it runs and can be reached": "Prüfen Sie, ob er läuft und erreichbar ist",
        "Mark this alarm as seen to end it": "Markieren Sie diesen Alarm als gesehen, um ihn zu beenden",
        "The store of node {} is empty or another one than before, so the earlier history is missing":
            "Die Datenbank von Knoten {} ist leer oder eine andere als zuvor, daher fehlt der frühere Verlauf",
        "Unless you meant this, stop the nodes and run 'starling restore' with a backup":
            "War das keine Absicht, stoppen Sie die Knoten und führen Sie 'starling restore' mit einer Sicherung aus",
        "The ingest log of node {} is damaged, so readings that were not stored yet are lost":
            "Das Eingangsprotokoll von Knoten {} ist beschädigt, daher sind noch nicht gespeicherte Messwerte verloren",
        "The System page counts them": "Die Seite „System“ zählt sie",
        "Check the disk of {}": "Prüfen Sie den Datenträger von {}",
        "The removed receiver {} does not take the ends of its alarms":
            "Der entfernte Empfänger {} nimmt die Enden seiner Alarme nicht an",
        "Close them there by hand": "Schließen Sie sie dort von Hand",
        "The heartbeat does not reach {}": "Das Lebenszeichen erreicht {} nicht",
        "Check the address in --heartbeat": "Prüfen Sie die Adresse in --heartbeat",
        "The disk of {} is full, so readings wait or are refused":
            "Der Datenträger von {} ist voll, daher warten Messwerte oder werden abgelehnt",
        "The disk of {} is all but full": "Der Datenträger von {} ist fast voll",
        "The disk of {} is running out of room": "Auf dem Datenträger von {} wird der Platz knapp",
        "The disk of {} will be full on {}, in about {}": "Der Datenträger von {} ist am {} voll, in etwa {}",
        "Of {}, {} are free": "Von {} sind {} frei",
        "It holds {}": "Er enthält {}",
        "{} for other files": "{} für andere Dateien",
        "{} for the ingest log": "{} für das Eingangsprotokoll",
        "{} for the store": "{} für die Datenbank",
        "Remove other files, move to a larger disk, or let old readings be deleted with --retention 365d":
            "Entfernen Sie andere Dateien, nehmen Sie einen größeren Datenträger oder lassen Sie alte Messwerte mit --retention 365d löschen",
        "The clock of node {} is at least {} behind and not synchronised{}":
            "Die Uhr von Knoten {} geht mindestens {} nach und wird nicht synchronisiert{}",
        ", so it refuses readings with the right time": ", daher lehnt er Messwerte mit richtiger Zeit ab",
        "The clock of node {} jumped {} ahead; if the new time is right, this ends in a day":
            "Die Uhr von Knoten {} sprang {} vor; stimmt die neue Zeit, endet dies in einem Tag",
        "The clock of node {} jumped {} back; if the new time is right, this ends in a day":
            "Die Uhr von Knoten {} sprang {} zurück; stimmt die neue Zeit, endet dies in einem Tag",
        "The clock of node {} is {} behind that of {}": "Die Uhr von Knoten {} geht {} nach (Vergleich: {})",
        "The clock of node {} is {} ahead of that of {}": "Die Uhr von Knoten {} geht {} vor (Vergleich: {})",
        "the database server": "der Datenbankserver",
        "Turn on the machine's time service with 'timedatectl set-ntp true'":
            "Schalten Sie den Zeitdienst des Rechners mit 'timedatectl set-ntp true' ein",
        "The store exceeds --disk-limit {}, and no readings are deleted until they are packed, which makes them much smaller":
            "Die Datenbank überschreitet --disk-limit {}, und Messwerte werden erst gelöscht, wenn sie gepackt und damit viel kleiner sind",
        "The store exceeds --disk-limit {}, and no readings are deleted":
            "Die Datenbank überschreitet --disk-limit {}, und es werden keine Messwerte gelöscht",
        "Upgrade all nodes, or run 'starling convert-store --to blocks'":
            "Aktualisieren Sie alle Knoten oder führen Sie 'starling convert-store --to blocks' aus",
        "Of its {}, too little is history": "Von ihren {} ist zu wenig Verlauf",
        "Raise the limit": "Erhöhen Sie die Grenze",
        "The limit {} no longer guards {}": "Der Grenzwert {} überwacht {} nicht mehr",
        "The receiver {} no longer gets all alarms of {}": "Der Empfänger {} erhält nicht mehr alle Alarme von {}",
        "The fallback no longer gets all alarms of {}": "Der Ersatzempfänger erhält nicht mehr alle Alarme von {}",
        "In all, {} series have lost a limit or a receiver":
            "Insgesamt haben {} Messreihen einen Grenzwert oder Empfänger verloren",
        "Check the places, metrics, limits and receivers, or mark this alarm as seen to accept the loss":
            "Prüfen Sie Orte, Messgrößen, Grenzwerte und Empfänger, oder markieren Sie diesen Alarm als gesehen, um den Verlust hinzunehmen",
        "Today's backup has failed on node {}": "Die heutige Sicherung ist auf Knoten {} fehlgeschlagen",
        "The earlier ones are kept": "Die früheren bleiben erhalten",
        "Check the folder in --backup-dir and its disk; the node tries again":
            "Prüfen Sie den Ordner in --backup-dir und seinen Datenträger; der Knoten versucht es erneut",
        "A certificate in {} expires on {}, after which devices and browsers refuse the node":
            "Ein Zertifikat in {} läuft am {} ab; danach lehnen Geräte und Browser den Knoten ab",
        "A certificate in {} expired on {}, after which devices and browsers refuse the node":
            "Ein Zertifikat in {} ist am {} abgelaufen; seitdem lehnen Geräte und Browser den Knoten ab",
        "Get a new one from its issuer and put it there; the node needs no restart":
            "Holen Sie beim Aussteller ein neues und legen Sie es dort ab; der Knoten braucht keinen Neustart",
        "Starling needs an administrator, and none has a phone that takes this alarm":
            "Starling braucht einen Administrator, und keiner hat ein Telefon, das diesen Alarm erhält",
        "Tell one": "Sagen Sie einem Bescheid",
        "The setting {} of the Set-up page is not in force: {}":
            "Die Einstellung {} der Seite „Einrichtung“ gilt nicht: {}",
    ]
}
