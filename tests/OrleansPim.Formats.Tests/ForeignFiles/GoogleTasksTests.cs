using System.Text;
using OrleansPim.Formats.ForeignFiles;

namespace OrleansPim.Tests.Formats.ForeignFiles;

/// <summary>Goal: a repeating Google task continues on its own days, or is named. Method: one series that starts on Monday, 6 May 2030.</summary>
public sealed class GoogleTasksTests
{
    private const string Daily = "'interval':{'daily':{}}";

    [Theory]
    [InlineData(Daily, "2030-05-08T00:00:00Z", "DUE;VALUE=DATE:20300509 RRULE:FREQ=DAILY")]
    [InlineData(Daily, "2030-05-07T22:00:00Z", "DUE;VALUE=DATE:20300509 RRULE:FREQ=DAILY")]
    [InlineData("'interval':{'monthly':{'day_of_month':6}}", "2030-10-06T06:30:00Z", "DUE;TZID=Europe/Berlin:20301106T083000 RRULE:FREQ=MONTHLY")]
    [InlineData("'interval':{'yearly':{},'interval_multiplier':2}", "2030-05-06T00:00:00Z", "DUE;VALUE=DATE:20320506 RRULE:FREQ=YEARLY;INTERVAL=2")]
    [InlineData(
        "'interval':{'weekly':{'day_of_week':['MONDAY','THURSDAY']},'interval_multiplier':2}", "2030-05-09T00:00:00Z",
        "DUE;VALUE=DATE:20300520 RRULE:FREQ=WEEKLY;INTERVAL=2;BYDAY=MO,TH")]
    [InlineData(Daily + ",'end_condition':{'instance_number_limit':5}", "2030-05-08T00:00:00Z", "DUE;VALUE=DATE:20300509 RRULE:FREQ=DAILY;COUNT=2")]
    [InlineData(
        Daily + ",'end_condition':{'date_boundary':'2030-06-01T00:00:00Z'}", "2030-05-08T00:00:00Z", "DUE;VALUE=DATE:20300509 RRULE:FREQ=DAILY;UNTIL=20300601")]
    public void Series_continues_after_its_last_occurrence(string schedule, string last, string expected)
    {
        var (tasks, lost) = Read(schedule, last);

        Assert.Equal((3, 0), (tasks.Count, lost.Count));
        var lines = Encoding.UTF8.GetString(tasks[^1].Body!).Split("BEGIN:VTODO")[1].Split("\r\n");
        Assert.Subset(lines.ToHashSet(), expected.Split(' ').Concat(["SUMMARY:Bins", "DESCRIPTION:Blue", "STATUS:NEEDS-ACTION"]).ToHashSet());
    }

    [Theory]
    [InlineData(Daily + "},'stopped':true,'other':{", false)]
    [InlineData(Daily + ",'end_condition':{'instance_number_limit':3}", false)]
    [InlineData(Daily + ",'end_condition':{'date_boundary':'2030-05-08T00:00:00Z'}", false)]
    [InlineData(Daily + ",'end_condition':{'other':1}", true)]
    [InlineData(Daily + ",'first_instance_date':'0001-01-01T00:00:01Z'", true)]
    [InlineData("'interval':{'daily':{},'interval_multiplier':0}", true)]
    [InlineData("'interval':{'monthly':{'week_of_month':1}}", true)]
    [InlineData("'interval':{'weekly':{'day_of_week':[1]}}", true)]
    [InlineData("'interval':{'hourly':{}}", true)]
    [InlineData("'interval':7", true)]
    public void Series_that_has_ended_is_not_continued_and_one_that_is_not_understood_is_named(string schedule, bool isNamed)
    {
        var (tasks, lost) = Read(schedule, "2030-05-08T00:00:00Z");

        Assert.Equal((2, isNamed ? "Bins" : null), (tasks.Count, lost.SingleOrDefault()));
    }

    [Theory, InlineData("2030-05-07T22:00:00Z", "DUE;VALUE=DATE:20300508"), InlineData("2030-05-07T21:00:00Z", "DUE:20300507T210000Z")]
    public void Midnight_in_the_zone_of_a_schedule_is_a_date(string due, string expected) =>
        Assert.Contains(expected, Encoding.UTF8.GetString(Read(Daily, due).Tasks[0].Body!), StringComparison.Ordinal);

    private static (List<GoogleTask> Tasks, List<string> Lost) Read(string schedule, string last)
    {
        var file = $$"""
            {'items':[{'recurrences':[{'id':'r','schedule':{'first_instance_date':'2030-05-06T00:00:00Z','time_zone':'Europe/Berlin',{{schedule}} } }],
              'items':[{'id':'2','title':'Bins','notes':'Blue','task_recurrence_id':'r','status':'completed','scheduled_time':[{'start':'{{last}}'}]},
                {'id':'1','title':'Old','task_recurrence_id':'r','due':'2030-05-05T00:00:00Z'}]}]}
            """;
        var lost = new List<string>();
        return ([.. GoogleTasks.Read(Encoding.UTF8.GetBytes(file.Replace('\'', '"')), lost.Add)], lost);
    }
}
